"""The messages that both systems of reads.py get."""

import functools
import itertools
import random

CHAT_MESSAGES, READER_CHATS, RARE_WORDS = 500, 200, 5000
FIRST_TIME = 1_700_000_000_000
# Of the load, at all servers together.
CONNECTIONS = 24


@functools.cache
def prose() -> list[str]:
    """Words by Zipf's law. A text is a slice of them, which is quicker than drawing each word."""
    chance = random.Random(1)
    words = [
        "".join(chance.choices("etaoinshrdlucmfw", k=chance.randint(2, 8))) for _ in range(20_000)
    ]
    weights = list(itertools.accumulate(1 / (rank + 1) for rank in range(len(words))))
    return chance.choices(words, cum_weights=weights, k=1_000_000)


def messages(chat: int, count: int = CHAT_MESSAGES) -> list[tuple[int, int, str]]:
    """(seq, time, text): texts of about 100 bytes, every twentieth with a rare word."""
    chance, words, rows = random.Random(chat), prose(), []
    for seq in range(1, count + 1):
        start = chance.randrange(len(words) - 17)
        text = " ".join(words[start : start + 17])
        if chance.random() < 0.05:
            # Of equal length, because Rookery also finds the words that begin with the last one.
            text += f" rare{10_000 + chance.randrange(RARE_WORDS)}"
        rows.append((seq, FIRST_TIME + seq * 100_000 + chat, text))
    return rows
