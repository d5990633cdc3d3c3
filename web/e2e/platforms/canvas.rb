# Cleans HTML from the standard input with the library that Canvas uses. The lists are the part of Canvas's own, in
# `canvas_sanitize.rb`, that a snippet touches. So they allow nothing that Canvas forbids.
require 'sanitize'

web = ['http', 'https', :relative]
print Sanitize.fragment(
  $stdin.read.force_encoding('UTF-8'),
  elements: %w[a br div iframe img p],
  attributes: { :all => %w[style title], 'a' => %w[href], 'iframe' => %w[src width height], 'img' => %w[alt src] },
  protocols: { 'a' => { 'href' => web }, 'iframe' => { 'src' => web }, 'img' => { 'src' => web } },
  css: { properties: %w[border height width] }
)
