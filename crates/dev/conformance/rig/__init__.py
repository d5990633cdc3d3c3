"""Plays scenarios against real servers on this machine. `cargo xtask conformance` runs it.

It only records what clients did and saw. The crate around it plans the experiments, and reads the figures.
"""
