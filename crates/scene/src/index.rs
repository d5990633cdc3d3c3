//! The cache that is kept between two pictures of a run: the run's index, its narration, and the layout of its stage.
//!
//! The *stage* is the picture of nodes and clients, and of the wires between them. The *narration* is the text that explains the
//! run.

use std::cell::RefCell;
use std::ops::{Deref, DerefMut};
use std::rc::Rc;

use narration::NarrationIndex;
use replication::primitives::ids::OpId;

use crate::stage::layout::{Layout, LayoutSpec};

/// A [`NarrationIndex`], to which it dereferences, and the layout of the last stage.
///
/// Keep one for each run, and call [`update`](NarrationIndex::update) after each `seek`. A run that branches off needs a new one.
#[derive(Clone, Debug, Default)]
pub struct SceneIndex {
    narration: NarrationIndex,
    /// The stage shows a stopwatch beside a client that writes. This is the time that it compares the current wait with.
    pub earlier_wait: Option<EarlierWait>,
    /// The layout of the last stage. The next stage reuses it if it has the same participants and size.
    cached_layout: RefCell<Option<CachedLayout>>,
}

/// How long a write took in the previous run, before the user changed something.
#[derive(Clone, Debug)]
pub struct EarlierWait {
    /// The write, which has the same ID in both runs.
    pub op: OpId,
    /// The name of that run, such as "Async".
    pub name: &'static str,
    /// The time until the client got its acknowledgement, in microseconds.
    pub wait_us: u64,
}

#[derive(Clone, Debug)]
struct CachedLayout {
    /// The width and the height of the stage.
    size: (f64, f64),
    layout: Rc<Layout>,
}

impl SceneIndex {
    /// An empty index.
    pub fn new() -> Self {
        SceneIndex::default()
    }

    /// Caches the layout of another run's stage of this size. It is used if the same clients and nodes take part.
    pub(crate) fn cache_layout(&mut self, layout: &Rc<Layout>, size: (f64, f64)) {
        let layout = Rc::clone(layout);
        self.cached_layout = RefCell::new(Some(CachedLayout { size, layout }));
    }

    /// Takes over the layout of the run that this one replaces, so that no wire has to be routed again.
    pub fn inherit_layout(&mut self, replaced: &SceneIndex) {
        self.cached_layout.clone_from(&replaced.cached_layout);
    }

    /// Returns the layout of a stage with these participants and this size, from the cache if possible.
    pub(crate) fn layout(
        &self,
        participants: LayoutSpec,
        size @ (width, height): (f64, f64),
    ) -> Rc<Layout> {
        let mut cache = self.cached_layout.borrow_mut();
        if let Some(cached) = &*cache
            && (cached.layout.spec, cached.size) == (participants, size)
        {
            return Rc::clone(&cached.layout);
        }
        let layout = Rc::new(Layout::new(participants, width, height));
        *cache = Some(CachedLayout {
            size,
            layout: Rc::clone(&layout),
        });
        layout
    }
}

impl Deref for SceneIndex {
    type Target = NarrationIndex;

    fn deref(&self) -> &NarrationIndex {
        &self.narration
    }
}

impl DerefMut for SceneIndex {
    fn deref_mut(&mut self) -> &mut NarrationIndex {
        &mut self.narration
    }
}
