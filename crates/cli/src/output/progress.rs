//! The progress of a long job: one line on the standard error, if that is a terminal.

use std::time::Duration;

use indicatif::{ProgressBar, ProgressFinish, ProgressStyle};

/// The progress of a job with many steps. The line goes away when this is dropped.
#[derive(Debug)]
pub struct Progress(ProgressBar);

impl Progress {
    /// Starts to count, up to `total` steps. `steps` names them, as "runs".
    pub fn new(total: u64, steps: &'static str) -> Self {
        let template = "{human_pos} of {human_len} {prefix} {wide_bar} about {eta} left";
        Progress(styled(ProgressBar::new(total).with_prefix(steps), template))
    }

    /// Starts to count runs whose number is not known.
    pub fn open_ended() -> Self {
        let template = "{human_pos} runs in {elapsed}  {wide_msg}";
        Progress(styled(ProgressBar::no_length(), template))
    }

    /// Sets the message beside the count.
    pub fn set_message(&mut self, message: String) {
        self.0.set_message(message);
    }

    /// Counts more steps as done.
    pub fn add(&mut self, steps: u64) {
        self.0.inc(steps);
    }

    pub fn set_position(&mut self, steps: u64) {
        self.0.set_position(steps);
    }

    /// Hides the line while `print` writes to the terminal.
    pub fn suspend<T>(&self, print: impl FnOnce() -> T) -> T {
        self.0.suspend(print)
    }

    /// Removes the line.
    pub fn clear(&mut self) {
        self.0.finish_and_clear();
    }
}

/// For a job of unknown length: its message and its time so far, below the lines of its prefix. They go away when this is dropped.
pub fn spinner(message: &'static str) -> ProgressBar {
    let spinner = ProgressBar::new_spinner().with_message(message);
    let spinner = styled(spinner, "{prefix}{spinner} {elapsed} {wide_msg}");
    if !spinner.is_hidden() {
        spinner.enable_steady_tick(Duration::from_millis(100));
    }
    spinner
}

fn styled(bar: ProgressBar, template: &str) -> ProgressBar {
    let style = ProgressStyle::with_template(template).expect("our templates are valid");
    bar.with_style(style).with_finish(ProgressFinish::AndClear)
}
