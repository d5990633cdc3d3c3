//! What is kept between two pictures of a run: its index, its narration and the layout of its stage.

use std::cell::RefCell;
use std::ops::{Deref, DerefMut};
use std::rc::Rc;

use narration::NarrationIndex;
use replication::primitives::ids::OpId;

use crate::stage::layout::{Cast, Layout};

/// A [`NarrationIndex`], to which it dereferences, and the layout of the last stage.
///
/// Keep one for each run, and call [`update`](NarrationIndex::update) after each `seek`. A fork needs a new one.
#[derive(Clone, Debug, Default)]
pub struct SceneIndex {
    narration: NarrationIndex,
    /// What the writer's screen compares its wait with.
    pub earlier_wait: Option<EarlierWait>,
    /// The positions on the last stage. The next stage uses them again.
    placed: RefCell<Option<Placed>>,
}

/// How long a write took in the run before a change.
#[derive(Clone, Debug)]
pub struct EarlierWait {
    /// The write, which has the same number in both runs.
    pub op: OpId,
    /// The name of that run, such as "Async".
    pub name: &'static str,
    /// The time until its client heard "done", in microseconds.
    pub us: u64,
}

/// A layout, and the size of its stage.
#[derive(Clone, Debug)]
struct Placed {
    size: (f64, f64),
    layout: Rc<Layout>,
}

impl SceneIndex {
    /// An empty index.
    pub fn new() -> Self {
        SceneIndex::default()
    }

    /// Offers the positions of another run's stage of this size. They are used if the same places take part.
    pub(crate) fn offer(&mut self, layout: &Rc<Layout>, size: (f64, f64)) {
        let layout = Rc::clone(layout);
        self.placed = RefCell::new(Some(Placed { size, layout }));
    }

    /// Takes over the positions of the run that this one replaces, so that no wire has to be routed again.
    pub fn inherit_layout(&mut self, replaced: &SceneIndex) {
        self.placed.clone_from(&replaced.placed);
    }

    /// The positions on a stage of this size.
    pub(crate) fn layout(&self, cast: Cast, size: (f64, f64)) -> Rc<Layout> {
        let mut last = self.placed.borrow_mut();
        if let Some(last) = &*last
            && (last.layout.cast, last.size) == (cast, size)
        {
            return Rc::clone(&last.layout);
        }
        let layout = Rc::new(Layout::of(cast, size.0, size.1));
        *last = Some(Placed {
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
