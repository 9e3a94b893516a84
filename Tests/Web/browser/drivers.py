"""Firefox and WebKitGTK behind one interface. Playwright drives only its own builds of them.

Each class imports its package itself, since `scripts/test web` installs only the needed one.
"""

import shutil
import warnings

from harness.nodes import free_ports

from .settings import OUTPUT, TIMEOUT_SECONDS

# WebDriver's codes for keys and buttons.
ENTER, CONTROL = "\ue006", "\ue009"
LEFT_BUTTON, RIGHT_BUTTON = 0, 2
WINDOW = {"width": 1280, "height": 900}


class Firefox:
    PREFERENCES = {
        # The checks use only loopback addresses.
        "network.dns.disabled": True,
        "media.navigator.streams.fake": True,
        "media.navigator.permission.disabled": True,
    }

    def __init__(self):
        from marionette_driver.marionette import Marionette

        # The driver leaves a socket open for each look at the starting browser.
        warnings.filterwarnings("ignore", category=ResourceWarning, module="marionette_driver")
        self.session = Marionette(
            bin=shutil.which("firefox-esr"),
            port=next(free_ports()),
            headless=True,
            prefs=self.PREFERENCES,
            gecko_log=str(OUTPUT / "firefox.log"),
        )
        self.session.start_session({"strictFileInteractability": False})
        self.session.timeout.implicit = TIMEOUT_SECONDS
        self.session.set_window_rect(**WINDOW)

    def navigate(self, url):
        self.session.navigate(url)

    def run(self, script, arguments):
        return self.session.execute_script(script, arguments, sandbox=None)

    def click_at(self, x, y, button=LEFT_BUTTON):
        mouse = self.session.actions.sequence("pointer", "mouse", {"pointerType": "mouse"})
        mouse.pointer_move(x, y).pointer_down(button).pointer_up(button).perform()

    def press_with_control(self, key):
        keys = self.session.actions.sequence("key", "keyboard")
        keys.key_down(CONTROL).send_keys(key).key_up(CONTROL).perform()

    def undo(self):
        self.press_with_control("z")

    def screenshot(self):
        return self.session.screenshot(format="binary")

    def close(self):
        self.session.cleanup()
        del self.session


class WebKit:
    """It needs a display, which `scripts/test web` provides."""

    FLAGS = [
        "--automation",
        "--enable-media-stream=true",
        "--enable-mock-capture-devices=true",
        "--enable-write-console-messages-to-stdout=true",
    ]

    def __init__(self):
        from selenium import webdriver

        options = webdriver.WebKitGTKOptions()
        for flag in self.FLAGS:
            options.add_argument(flag)
        service = webdriver.WebKitGTKService(
            shutil.which("WebKitWebDriver"),
            port=next(free_ports()),
            log_output=str(OUTPUT / "webkit.log"),
        )
        self.session = webdriver.WebKitGTK(options=options, service=service)
        self.session.implicitly_wait(TIMEOUT_SECONDS)
        self.session.set_window_rect(**WINDOW)

    def navigate(self, url):
        self.session.get(url)

    def run(self, script, arguments):
        return self.session.execute_script(script, *arguments)

    def click_at(self, x, y, button=LEFT_BUTTON):
        from selenium.webdriver.common.actions.action_builder import ActionBuilder

        actions = ActionBuilder(self.session, duration=0)
        actions.pointer_action.move_to_location(x, y).pointer_down(button).pointer_up(button)
        actions.perform()

    def press_with_control(self, key):
        from selenium.webdriver import ActionChains

        ActionChains(self.session).key_down(CONTROL).send_keys(key).key_up(CONTROL).perform()

    def undo(self):
        """Ctrl Z has no effect in the driver's browser, so this gives the command itself."""
        self.run("document.execCommand('undo')", [])

    def screenshot(self):
        return self.session.get_screenshot_as_png()

    def close(self):
        self.session.quit()


DRIVERS = {"firefox": Firefox, "webkit": WebKit}
