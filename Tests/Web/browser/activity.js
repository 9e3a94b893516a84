// Runs before the scripts of each page, and simulates a user who stays at the screen. After two
// minutes without input, the page stops following new messages and marking them as read. On a busy
// machine, any check can take that long.
self.activityTimer = setInterval(() => self.dispatchEvent(new Event("wheel")), 10_000);
