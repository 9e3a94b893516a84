"""Brings about every successful answer of every call, and the frames and events that follow."""

import time

from description import Json
from manual import PASSWORD
from harness.nodes import client_id, message
from scene import Caller, Scene, one_time_code

LATER = 2**42


class Tour(Scene):
    def __init__(self, call: Caller) -> None:
        super().__init__(call)
        self.call = call
        self.chat = f"/v1/chats/{self.group}"

    def run(self) -> None:
        self.notifications()
        self.key_packages()
        self.profiles()
        self.messages()
        self.threads_and_expiry()
        self.unread_threads()
        self.sealed_chat()
        self.files()
        self.apps()
        self.groups()
        self.lists()
        self.frames()
        self.relations()
        self.access()
        self.log_ins()

    def notifications(self) -> None:
        call, ben = self.call, self.ben
        push = f"/v1/devices/{ben['device']}/push"
        call(ben, f"PUT {push}", {"provider": "apns", "token": "740f"})
        seq = call(self.anna, f"POST {self.chat}/messages", message("Ring"))["seq"]
        call.await_event(kind="notify")
        call(ben, f"PUT {self.chat}/marks", {"delivered": seq, "read": seq})
        call.await_event(kind="unread")
        call(ben, "GET /v1/devices")
        call(ben, f"DELETE {push}")

    def key_packages(self) -> None:
        packages = {"packages": ["b25jZQ=="], "last_resort": "bGFzdA=="}
        self.call(self.ben, f"PUT /v1/devices/{self.ben['device']}/keys", packages)
        for _ in range(2):
            self.call(self.anna, "POST /v1/keys", {"users": [self.ben["user"]]})

    def profiles(self) -> None:
        call, anna = self.call, self.anna
        profile = {"display_name": "Anna", "email": "a@b.example", "about": "Hi", "avatar": "a"}
        status = {"emoji": "🌴", "text": "Away", "until": LATER}
        call(anna, "PATCH /v1/users/me", profile | {"status": status, "presence": "friends"})
        for rest in "/me", "/{user}", "?name={name}", "?ids={user}", "?q=an":
            call(anna, "GET /v1/users" + rest.format(**anna))
        account = {"name": anna["name"], "password": PASSWORD}
        call({}, "POST /v1/users", account, error="name_taken")
        value = "/v1/users/me/data/draft"
        call(anna, f"PUT {value}", {"value": None, "version": 0}, error="version_conflict")
        for line in f"GET {value}", "GET /v1/users/me/data", f"DELETE {value}":
            call(anna, line)

    def messages(self) -> None:
        call, anna, post = self.call, self.anna, f"POST {self.chat}/messages"
        call(anna, f"POST {self.chat}/signals", {"name": "a", "data": 1, "to": [self.ben["user"]]})
        rich = message("Look") | {"reply_to": self.seq, "type": "shop/order", "data": [1]}
        rich |= {"mentions": [self.ben["user"]], "mention_all": True, "attachments": [self.file]}
        seq = call(anna, post, rich)["seq"]
        call(anna, post, rich)
        call(anna, post, rich | {"text": "Other"}, error="client_id_conflict")
        call(anna, post, message("Early") | {"follows": client_id()}, error="out_of_order")
        call(anna, post, message("ferry " * 4000))
        for amendment in [
            {"op": "edit", "seq": seq, "text": "Look here"},
            {"op": "react", "seq": seq, "emoji": "👍", "on": True},
            {"op": "pin", "seq": seq, "on": True},
            {"op": "delete", "seq": self.seq},
        ]:
            call(anna, post, amendment | {"client_id": client_id()})
        report = {"chat": self.group, "seq": seq, "reason": "spam", "text": "Again"}
        for _ in range(2):
            call(self.ben, "POST /v1/reports", report)

    def threads_and_expiry(self) -> None:
        call, anna, messages = self.call, self.anna, f"{self.chat}/messages"
        call(anna, f"PATCH {self.chat}", {"expire_s": 86_400})
        first = call(anna, f"POST {messages}", message("When?"))["seq"]
        call(self.ben, f"POST {messages}", message("At nine") | {"thread": first})
        assert "expires" in call(anna, f"GET {messages}?thread={first}")["entries"][0]
        assert "replies" in call(anna, f"GET {messages}?threads=false")["entries"][-1]

    def unread_threads(self) -> None:
        call, anna, ben = self.call, self.anna, self.ben
        group = {"kind": "group", "members": [ben["user"]]}
        chat = "/v1/chats/" + call(anna, "POST /v1/chats", group)["chat"]
        post = f"POST {chat}/messages"
        first = call(anna, post, message("Where?"))["seq"]
        call(ben, f"PUT {chat}/threads/{first}", {"following": True})
        reply = {"thread": first, "mentions": [ben["user"]], "seen": first, "threads": False}
        last = call(anna, post, message("Pier 3?") | reply)["seq"]
        call(ben, f"PUT {chat}/marks", {"read": last, "threads": False})
        assert call(ben, f"GET {chat}")["replies_mentions"] == 1
        assert call(ben, "GET /v1/threads?unread=true")["threads"][0]["thread"] == first
        call(ben, f"PUT {chat}/marks", {"read": last, "thread": first})
        assert call(anna, f"GET {chat}/receipts?thread={first}")["receipts"][0]["read"] == last
        call(anna, post, {"op": "delete", "seq": last, "client_id": client_id()})
        assert call(ben, f"GET {chat}")["preview"]["seq"] == first
        call(anna, post, {"op": "delete", "seq": first, "client_id": client_id()})
        assert call(ben, f"GET {chat}")["preview"] == {}

    def sealed_chat(self) -> None:
        call, anna, ben = self.call, self.anna, self.ben
        group = {"kind": "group", "members": [ben["user"]], "sealed": True}
        chat = "/v1/chats/" + call(anna, "POST /v1/chats", group)["chat"]
        welcome = {"sealed": "AAED", "to": [{"user": ben["user"], "device": ben["device"]}]}
        commit = {"sealed": "AAEB", "epoch": 0, "welcomes": [welcome], "group_info": "AAEE"}
        for body, error in (commit, ""), (commit, "version_conflict"), ({"sealed": "AAEC"}, ""):
            call(anna, f"POST {chat}/messages", body | {"client_id": client_id()}, error)
        proposal = {"sealed": "AAEF", "proposal": True, "in_epoch": 1, "client_id": client_id()}
        call(ben, f"POST {chat}/messages", proposal)
        assert call(ben, f"GET {chat}/welcomes")["welcomes"]
        assert call(ben, f"GET {chat}/group-infos")["group_infos"]
        call(ben, f"GET {chat}/messages")

    def files(self) -> None:
        call, anna, file = self.call, self.anna, f"/v1/attachments/{self.file}"
        for headers in {}, {"Range": "bytes=1-"}, {"If-None-Match": f'"{self.file}"'}:
            call(anna, f"GET {file}", **headers)
        call(anna, f"GET {file}", error="invalid_field", Range="bytes=9-")
        call(anna, "POST /v1/attachments", {"name": "unfinished", "size": 1})
        call(anna, "GET /v1/attachments")
        call(anna, f"DELETE {file}")

    def apps(self) -> None:
        call = self.call
        for _ in range(2):
            call(call.key, "POST /v1/users", {"external": "4712", "data": {"tier": 1}})
        call(call.key, "GET /v1/users?external=4712")
        headers = {"On-Behalf-Of": self.anna["user"], "Idempotency-Key": "once"}
        call(call.key, f"POST {self.chat}/messages", {"text": "No id"}, **headers)
        origin = {"time": 2, "from": self.ben["user"]}
        entries = [
            origin | {"source": "1", "kind": "message", "text": "Old"},
            origin | {"source": "2", "kind": "pin", "target": 99},
        ]
        imported = f"/v1/chats/{self.imported}"
        call(call.key, f"POST {imported}/import", {"entries": entries})
        call(call.key, f"PATCH {imported}", {"data": {"items": [{"count": 2}], "paid": True}})
        assert {"data", "external"} <= call(call.key, f"GET {imported}").keys()
        as_owner = {"On-Behalf-Of": self.anna["user"]}
        call(call.key, f"PATCH {self.chat}", {"frozen": True}, **as_owner)
        assert call(self.anna, f"GET {self.chat}")["frozen"]
        call(call.key, f"PATCH {self.chat}", {"frozen": False}, **as_owner)

    def groups(self) -> None:
        call, anna, chat, cleo = self.call, self.anna, self.chat, self.cleo["user"]
        call(anna, f"PATCH {chat}", {"title": "Hike", "about": "Up", "avatar": "a", "slow_s": 1})
        call(anna, f"GET {chat}/invites")
        for user, method in (self.cleo, "GET"), (self.cleo, "POST"), (anna, "DELETE"):
            call(user, f"{method} /v1/invites/{self.invite}")
        call(anna, f"PUT {chat}/members/{cleo}", {"silenced_until": LATER})
        call(anna, f"GET {chat}/members")
        call(anna, f"DELETE {chat}/members/{cleo}?ban=true")
        call(anna, f"DELETE {chat}/messages?from={cleo}")
        call(anna, f"GET {chat}/bans")
        call(anna, f"DELETE {chat}/bans/{cleo}")
        brief = call(anna, "POST /v1/chats", {"kind": "group", "members": [cleo]})["chat"]
        call(anna, f"GET /v1/chats/{brief}")
        call(anna, f"DELETE /v1/chats/{brief}")

    def lists(self) -> None:
        call, anna = self.call, self.anna
        cursor = call(anna, "GET /v1/chats")["cursor"]
        own = {"muted_until": LATER, "notify": "mentions", "pinned": True, "hidden_through": 1}
        call(anna, f"PUT {self.chat}/settings", own)
        for rest in "", "/receipts", "/messages":
            call(anna, f"GET {self.chat}{rest}")
        for rest in f"chats?cursor={cursor} search?q=ferry friends devices gateway push".split():
            call(anna, f"GET /v1/{rest}")

    def frames(self) -> None:
        call, anna, ben, chat = self.call, self.anna, self.ben, {"chat": self.group}
        signs = [chat | {"op": "typing", "on": True}, chat | {"op": "signal", "name": "a"}]
        session = call(ben, "POST /v1/poll", {"op": "hello"})["session"]
        call(ben, f"POST /v1/poll/{session}", {"frames": signs})
        call(anna, "POST /v1/friends", {"user": call.register()["user"]})
        call.other_log_in(anna)
        requests: list[Json] = [
            {"op": "send", "id": 1} | chat | message("Polled"),
            {"op": "get", "id": 2} | chat,
            {"op": "sync", "id": 3},
            {"op": "call", "id": 4, "method": "GET", "path": "/v1/blocks"},
            {"op": "watch", "id": 5, "users": [ben["user"]]},
            {"op": "get", "id": "refused", "chat": "999"},
            {"op": "ping"},
        ]
        poll = f"/v1/poll/{self.session}"
        call(anna, f"POST {poll}", {"frames": requests})
        missing = {*range(1, 6), "refused", "pong", "entry", "chat", "friend", "data"}
        missing |= {"receipt", "presence", "typing", "signal", "account"}
        ack, end = 0, time.monotonic() + 60
        while missing:
            assert time.monotonic() < end, f"these frames did not come: {missing}"
            answer = call(anna, f"GET {poll}?ack={ack}&wait_ms=1000")
            missing -= {frame.get("id", frame["op"]) for frame in answer["frames"]}
            ack = answer["ack"]
        call(anna, f"DELETE {poll}")

    def relations(self) -> None:
        call, anna, cleo = self.call, self.anna, self.cleo["user"]
        call(anna, "POST /v1/friends", {"user": self.ben["user"]}, error="already_friends")
        call(anna, f"POST /v1/friends/{cleo}/decline")
        for line in "POST {}/decline", "GET {}", "POST {}/accept":
            call(anna, line.format(f"/v1/chats/{self.request}"))
        call(anna, "POST /v1/chats", {"kind": "direct", "user": cleo})
        call(anna, f"DELETE /v1/requests/{cleo}")
        call(anna, f"DELETE /v1/friends/{self.ben['user']}")
        for line in f"PUT /v1/blocks/{cleo}", "GET /v1/blocks", f"DELETE /v1/blocks/{cleo}":
            call(anna, line)

    def access(self) -> None:
        call, me, proof = self.call, "/v1/users/me", {"password": PASSWORD}
        user = call.register()
        call(user, f"DELETE /v1/sessions/{call.other_log_in(user)}", proof)
        call(user, "DELETE /v1/sessions/others")
        code = call.confirmation_code(user)
        call(user, f"POST {me}/email")
        call(user, f"PUT {me}/email", {"code": code})
        call(user, f"PUT {me}/totp", {"otp": one_time_code(call.begin_factor(user))})
        call(user, f"GET {me}")
        call({}, "POST /v1/sessions", proof | {"name": user["name"]}, error="wrong_credentials")
        call(user, f"DELETE {me}/totp")
        first, _ = call.link_identity(user), call.link_identity(user)
        on_behalf = {"On-Behalf-Of": user["user"]}
        call(call.key, f"GET {me}/identities", **on_behalf)
        call(user, f"DELETE {me}/identities/{first}", proof, error="not_allowed")
        call(call.key, f"DELETE {me}/identities/{first}", **on_behalf)
        call(user, f"DELETE {me}/password", proof)
        call(user, f"GET {me}")

    def log_ins(self) -> None:
        call, anna, ben = self.call, self.anna, self.ben
        call({}, "POST /v1/sessions/refresh", {"refresh": anna["refresh"]})
        call(self.cleo, "DELETE /v1/users/me", {"password": "wrong"}, error="wrong_credentials")
        call(self.cleo, "DELETE /v1/users/me")
        call(anna, f"GET /v1/users/{self.cleo['user']}")
        call(anna, "PUT /v1/users/me/password", {"old": PASSWORD, "new": "battery staple"})
        call(anna, "DELETE /v1/sessions/current")
        call(ben, f"DELETE /v1/devices/{ben['device']}")
        call({}, "GET /v1/logins")
        reset = {"name": anna["name"], "code": call.reset_code(anna), "password": PASSWORD}
        for error in "", "wrong_credentials":
            call({}, "PUT /v1/passwords", reset, error)
