"""Input and chats that several files of checks use."""

from .users import User

SAFARI_ENTER = """(field) => {
    field.dispatchEvent(new CompositionEvent("compositionend", { bubbles: true }));
    const key = { key: "Enter", keyCode: 229, bubbles: true, cancelable: true };
    return !field.dispatchEvent(new KeyboardEvent("keydown", key));
}"""
LINKS = {
    "www.example.org": "https://www.example.org/",
    "Https://example.org": "https://example.org/",
    "anna@example.org": "mailto:anna@example.org",
    "*see https://example.org/b*": "https://example.org/b",
    "https://example.org/docs，然后": "https://example.org/docs",
    "[https://example.org/a]": "https://example.org/a",
    "(https://example.org/Foo_(bar))": "https://example.org/Foo_(bar)",
}
MARKDOWN = "**bold** _italic_ ~strike~\n> quote\n- one\n- two\n```js\nlet a = `b`;\n```\n1. end"
MARKED = {"strong": "bold", "em": "italic", "s": "strike", "blockquote": "quote"}
MARKED |= {"ul": "onetwo", "code": "let a = `b`;", "ol": "end"}


def create_chats(anna: User, mara: User, direct: str) -> str:
    """Fills Anna's list of chats, and returns the busiest group chat."""
    jon, yuki, tomek = map(User, ["Jon Petersen", "Yuki Tanaka", "Tomek Wolski"])
    club = yuki.group("Book club", anna)
    for sender, chat, text in [
        (anna, anna.group("Choir", yuki), "I will bring the music"),
        (anna, anna.direct(tomek), "Deal."),
        (tomek, tomek.group("Coast rescue volunteers", anna), "Training moved to Thursday"),
        (anna, anna.direct(yuki), "Great, thank you! Until tomorrow"),
        (anna, jon.group("Flat 4b", anna), "Could somebody let the cat in?"),
        (jon, jon.direct(anna), "Call me when you are home"),
        *[(yuki, club, "Chapter 9 is where it turns")] * 12,
        (anna, direct, "See you at the pier 👋"),
    ]:
        sender.send(chat, text)
    walk = anna.group("Lighthouse walk", mara, jon, yuki, tomek)
    ferry = mara.send(walk, "The ferry leaves at *9:10* from pier 4")
    anna.change(walk, "pin", ferry, on=True)
    question = anna.send(walk, "Who has the big map?")
    jon.send(walk, "Not me, but I know the way")
    read = jon.send(walk, "The left path is closed after storms: https://coast.example/paths")
    offer = f"I do! @{anna.name} should I bring the binoculars too?"
    yuki.send(walk, offer, reply_to=question, mentions=[anna.id])
    weather = tomek.send(walk, "Weather says 12 °C")
    tomek.change(walk, "edit", weather, text="Weather says 12 °C, wind from the west. Jackets!")
    tomek.send(walk, "And I can drive two people home afterwards")
    for user, emoji in [(anna, "👍"), (jon, "👍"), (mara, "❤️")]:
        user.change(walk, "react", read, emoji=emoji, on=True)
    anna.send(walk, "Binoculars, yes please! 🔭", seen=read)
    anna.call("PUT", f"/v1/chats/{walk}/settings", pinned=True)
    anna.call("PUT", f"/v1/chats/{club}/settings", muted_until=2**42)
    jon.call("POST", "/v1/friends", user=anna.id)
    return walk
