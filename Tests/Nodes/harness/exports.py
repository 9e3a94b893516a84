"""A made-up team whose channel goes on, and its export in the form of each service."""

import dataclasses
import datetime
import json
import random

START_SECONDS = 1_710_840_000
EMOJIS = {"tada": "🎉", "+1": "👍"}


@dataclasses.dataclass
class Event:
    """A message, a join or a leave. Its time in seconds is also its id."""

    kind: str
    time: int
    by: int
    text: str = ""
    thread: int | None = None
    is_edited: bool = False
    is_deleted: bool = False
    # Pairs of an emoji's name and a person.
    reactions: list = dataclasses.field(default_factory=list)


class Team:
    """People are numbers. All ids and names contain the seed, so teams can share a cluster."""

    def __init__(self, seed):
        self.random, self.id, self.time = random.Random(seed), seed, START_SECONDS + seed
        self.names = {100 * seed + n: f"Åse {seed} {letter}" for n, letter in enumerate("ABCDEFGH")}
        self.members, self.events = list(self.names)[:4], []
        self.creator, self.title, self.about = self.members[0], f"walk-{seed}", "Plans"
        for person in reversed(self.members):
            self.add("message", person, text=f"Hello from {person}")

    @property
    def messages(self):
        return [one for one in self.events if one.kind == "message" and not one.is_deleted]

    def go_on(self, rounds):
        """Each round has everything that can happen."""
        steps = [self.write, self.reply, self.react] * 3
        steps += [self.edit, self.delete, self.join, self.leave, self.rename]
        for step in self.random.sample(steps * rounds, len(steps) * rounds):
            step()
        self.write()
        return self

    def add(self, kind, by, **more):
        self.time += self.random.choice([1, 20, 70, 40_000])
        self.events.append(Event(kind, self.time, by, **more))

    def write(self, thread=None):
        text = self.random.choice(["ok", f"Note: {self.time}", f"two\nlines {self.time}"])
        self.add("message", self.random.choice(self.members), text=text, thread=thread)

    def reply(self):
        self.write(self.random.choice([one.time for one in self.messages if not one.thread][-3:]))

    def react(self):
        message = self.random.choice(self.messages)
        reaction = self.random.choice(list(EMOJIS)), self.random.choice(self.members)
        if reaction not in message.reactions:
            message.reactions.append(reaction)

    def edit(self):
        message = self.random.choice(self.messages)
        message.text, message.is_edited = message.text + " or not", True

    def delete(self):
        firsts = {one.thread for one in self.events}
        if choices := [one for one in self.messages[4:] if one.time not in firsts]:
            self.random.choice(choices).is_deleted = True

    def join(self):
        if outside := [person for person in self.names if person not in self.members]:
            self.members.append(self.random.choice(outside))
            self.add("join", self.members[-1])

    def leave(self):
        if len(self.members) > 3:
            self.add("leave", self.members.pop(self.random.randrange(len(self.members))))

    def rename(self):
        self.title, self.about = self.title + "x", self.about + "!"


def reactors(event):
    found = {name: [by for other, by in event.reactions if other == name] for name in EMOJIS}
    return [(name, people) for name, people in found.items() if people]


def date(seconds):
    return datetime.datetime.fromtimestamp(seconds, datetime.UTC)


def slack(team):
    def entry(one):
        line = {"ts": f"{one.time}.000000", "user": f"U{one.by}", "text": one.text}
        line |= {"thread_ts": f"{one.thread}.000000"} if one.thread else {}
        line |= {} if one.kind == "message" else {"subtype": f"channel_{one.kind}"}
        found = [{"name": name, "users": [f"U{by}" for by in who]} for name, who in reactors(one)]
        return line | {"reactions": found}

    channel = {"id": f"C{team.id}", "name": team.title, "creator": f"U{team.creator}"}
    channel |= {"members": [f"U{by}" for by in team.members], "purpose": {"value": team.about}}
    return {
        "users.json": [{"id": f"U{by}", "real_name": name} for by, name in team.names.items()],
        "channels.json": [channel],
        f"{team.title}/2024-03-19.json": [entry(one) for one in team.events if not one.is_deleted],
    }


def mattermost(team):
    def post(one):
        return {
            "user": f"u{one.by}",
            "create_at": one.time * 1000,
            "message": one.text,
            "reactions": [{"user": f"u{by}", "emoji_name": name} for name, by in one.reactions],
            "replies": [post(reply) for reply in team.messages if reply.thread == one.time],
        }

    name = f"c{team.id}"
    channel = {"team": "t", "name": name, "display_name": team.title, "purpose": team.about}
    lines = [("version", 1), ("channel", channel)]
    for by, shown in team.names.items():
        roles = "channel_admin" if by in (team.members[0], team.members[-1]) else "channel_user"
        channels = [{"name": name, "roles": roles}] if by in team.members else []
        teams = [{"name": "t", "channels": channels}]
        lines.append(("user", {"username": f"u{by}", "first_name": shown, "teams": teams}))
    place = {"team": "t", "channel": name}
    lines += [("post", post(one) | place) for one in team.messages if not one.thread]
    return {"all.jsonl": "\n".join(json.dumps({"type": kind, kind: body}) for kind, body in lines)}


def telegram(team):
    def person(by, role="from"):
        return {role: team.names[by], f"{role}_id": f"user{by}"}

    def entry(one):
        line = {"id": one.time, "date_unixtime": str(one.time), "text": one.text}
        if one.kind != "message":
            action = {"join": "join_group_by_link", "leave": "remove_members"}[one.kind]
            line |= {"type": "service", "action": action, "members": [team.names[one.by]]}
            return line | person(one.by, "actor")
        found = [
            {"emoji": EMOJIS[name], "recent": list(map(person, who))} for name, who in reactors(one)
        ]
        # Messages in a topic name its notice, unless they answer another message.
        above = one.thread or (1 if one.time % 2 else None)
        line |= {"reply_to_message_id": above} if above else {}
        return line | person(one.by) | {"type": "message", "reactions": found}

    topic = {"id": 1, "type": "service", "action": "topic_created", "title": "Rota"}
    topic |= {"date_unixtime": str(START_SECONDS)} | person(team.creator, "actor")
    messages = [topic, *(entry(one) for one in team.events if not one.is_deleted)]
    chat = {"id": team.id, "name": team.title, "type": "private_supergroup"}
    return {"result.json": chat | {"messages": messages}}


def discord(team):
    def person(by):
        return {"id": str(by), "name": f"d{by}", "nickname": team.names[by]}

    def entry(one):
        kinds = {"message": "Default", "join": "RecipientAdd", "leave": "RecipientRemove"}
        found = [
            {"emoji": {"name": EMOJIS[name]}, "users": list(map(person, who))}
            for name, who in reactors(one)
        ]
        line = {"id": f"{team.id}{one.time}", "timestamp": date(one.time).isoformat()}
        line |= {"type": kinds[one.kind], "author": person(one.by)}
        return line | {"content": one.text, "reactions": found}

    def file(thread):
        channel = {"id": str(team.id), "name": team.title, "topic": team.about}
        if thread:
            channel = {"id": f"{team.id}{thread}", "name": "Aside", "type": "GuildPublicThread"}
            channel["categoryId"] = str(team.id)
        events = [one for one in team.events if one.thread == thread and not one.is_deleted]
        return {"guild": {"id": "1"}, "channel": channel, "messages": list(map(entry, events))}

    return {f"{thread}.json": file(thread) for thread in {one.thread for one in team.messages}}


def whatsapp(team):
    """Of an iPhone for an odd seed, and of Android for an even one."""

    def line(seconds, name, text, is_notice=False):
        if team.id % 2:
            mark = "\u200e" if is_notice else ""
            return f"[{date(seconds):%d/%m/%Y, %H:%M:%S}] {name}: {mark}{text}\n"
        return f"{date(seconds):%d/%m/%Y, %H:%M} - {'' if is_notice else name + ': '}{text}\n"

    def entry(one):
        name = team.names[one.by]
        if one.kind != "message":
            text = f"{name} left" if one.kind == "leave" else f"You added Nobody and {name}"
            return line(one.time, name, text, is_notice=True)
        text = one.text + " <This message was edited>" * one.is_edited
        return line(one.time, name, "This message was deleted" if one.is_deleted else text)

    creation = f'{team.names[team.creator]} created group "Walk: {team.title}"'
    first = line(START_SECONDS, team.title, creation, is_notice=True)
    return {f"WhatsApp Chat with {team.title}.txt": first + "".join(map(entry, team.events))}


SERVICES = [slack, mattermost, telegram, discord, whatsapp]
