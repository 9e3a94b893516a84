"""The steps of scripts/test kubernetes. Each can run alone."""

import argparse
import functools
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import ssl
import sys
import tempfile
import threading
import time
import traceback

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "Nodes"))

from clients import Clients
from control_plane import (
    AUDIENCE,
    BUCKET_DOMAIN,
    BUCKET_PORT,
    GATEWAY,
    ROLE,
    ZONE_GATE,
    ControlPlane,
    http_status,
    run,
    wait_for,
)
from harness.nodes import PROGRAMS, ROOT
from image import Image
from kubelet import ZONES, Kubelet
from release import CHART, Release

ENDPOINT = f"http://{GATEWAY}:{BUCKET_PORT}"
BACKUPS = "s3://backups/chat"
WITH_KEY = {"endpoint": ENDPOINT, "secret": "chat-bucket"}
WITH_ROLE = {
    "endpoint": f"http://{{bucket}}.{BUCKET_DOMAIN}:{BUCKET_PORT}",
    "role": ROLE,
    "serviceAccountName": "backups",
    "tokenEndpoint": ENDPOINT,
    "tokenAudience": AUDIENCE,
}
WITH_INGRESS = {"settings": {}, "clientURL": "https://chat.example", "ingress": {"enabled": True}}
TRUSTS_NOBODY = {"settings": {"trustedNetworks": []}}
WITH_TLS = {"settings": {"tls": {"certificate": "a", "key": "b"}}}
REFUSALS = [
    ("image is missing", {"image": ""}),
    ("secret is missing", {"secret": ""}),
    ("replicaCount", {"replicaCount": 5}),
    ("/nodes", {"nodes": "many"}),
    ("/nodes", {"nodes": 513}),
    ("below initialNodes", {"nodes": 2}),
    ("/initialNodes", {"initialNodes": 2}),
    ("cluster must be", {"cluster": "My Chat"}),
    ("storage.size must be", {"storage": {"size": "20m"}}),
    ("settings.seeds is set by the chart", {"settings": {"seeds": ["a:7081"]}}),
    ("/settings/trustedNetworks", {"settings": {"trustedNetworks": "10.0.0.0/8"}}),
    ("NodePort needs a certificate", {"settings": {}, "service": {"type": "NodePort"}}),
    ("LoadBalancer needs a certificate", {"settings": {}, "service": {"type": "LoadBalancer"}}),
    ("would refuse the clients of", {"settings": {}, "clientURL": "https://chat.example"}),
    ("passwords in plain text", WITH_INGRESS | {"clientURL": "http://chat.example"}),
    ("An Ingress beside a Service", WITH_INGRESS | {"service": {"type": "LoadBalancer"}}),
    ("may be outside Kubernetes", WITH_INGRESS | {"bucket": WITH_KEY}),
    ("would refuse the Ingress", WITH_INGRESS | TRUSTS_NOBODY),
    ("LoadBalancer needs a certificate", TRUSTS_NOBODY | {"service": {"type": "LoadBalancer"}}),
    ("would refuse the clients of", TRUSTS_NOBODY | {"clientURL": "https://chat.example"}),
    ("https://, or list their network", WITH_TLS | {"clientURL": "http://chat.example"}),
    ("settings.replicas is below", {"settings": {"replicas": 1}}),
    ("clientURL must be like", {"clientURL": "chat.example"}),
    ("clientURL must be like", {"clientURL": "https://example.org/chat"}),
    ("a clientURL with a host name", {"ingress": {"enabled": True}}),
    ("a clientURL with a host name", {"perNodeHosts": True}),
    ("begins with https://", {"ingress": {"tlsSecret": "a"}}),
    ("backup.to must be like", {"backup": {"to": "/backups"}}),
    ("backup.to needs bucket.endpoint", {"backup": {"to": BACKUPS}}),
    ("five fields", {"backup": {"schedule": "daily"}}),
    ("/backup/keep", {"backup": {"keep": 0}}),
    ("restore must be like", {"restore": "s3://No_Bucket/chat"}),
    ("only a parent chart", {"enabled": False}),
    ("needs the service.type", {"service": {"externalTrafficPolicy": "Local"}}),
    ("remove it from podLabels", {"podLabels": {"app.kubernetes.io/component": "node"}}),
    ("remove it from extraEnv", {"extraEnv": [{"name": "NODES", "value": "1"}]}),
    ("remove it from extraVolumes", {"extraVolumes": [{"name": "data", "emptyDir": {}}]}),
    ("bucket.attachments needs bucket.endpoint", {"bucket": {"attachments": True}}),
    ("restoreFiles must be like", {"restoreFiles": "files", "bucket": WITH_KEY}),
    ("not both", {"bucket": WITH_KEY | WITH_ROLE}),
    ("needs bucket.role", {"bucket": {"tokenEndpoint": ENDPOINT}}),
    ("must not name a series", {"backup": {"to": f"{BACKUPS}/20260302T030000.000Z"}}),
    ("/backup/deadlineSeconds", {"backup": {"deadlineSeconds": 0}}),
    # The hook finds these.
    ("the prefix has", {"backup": {"to": f"{BACKUPS}/a b"}, "bucket": WITH_KEY}),
    ("at most a port", {"restore": BACKUPS, "bucket": WITH_KEY | {"endpoint": f"{ENDPOINT}/a"}}),
    ("AWS_ENDPOINT_URL_STS", {"restore": BACKUPS, "bucket": WITH_ROLE | {"tokenEndpoint": ""}}),
    ('"conectionsMaximum"', {"settings": {"gateway": {"conectionsMaximum": 1}}}),
    ('"shards"', {"settings": {"shards": 0}}),
    ('The Secret "other" is missing', {"secret": "other"}),
    ('"trustedNetworks"', {"settings": {"trustedNetworks": ["10.0.0.0/33"]}}),
    ("push-fcm", {"settings": {"push": {"fcm": {}}}}),
    ("Set clusterDomain", {"clusterDomain": "other.example"}),
]


class Steps:
    """Most steps share one release, in which clients chat from its installation on."""

    NAMES = (
        "refusals templates values install roll evict replace grow shrink rejoin rollback restart"
        " backup restore role hosts tls trial zones empty foreign earlier"
    ).split()

    def __init__(self, folder, gates, earlier_checkout):
        self.plane = ControlPlane(folder, gates)
        self.knows_zones = ZONE_GATE in gates or self.plane.has_feature(ZONE_GATE)
        self.earlier_checkout = earlier_checkout
        self.kubelet = Kubelet(self.plane, Image(folder / "image", PROGRAMS))
        self.clients = None
        self.backed_up = None
        self.backed_up_clients = None

    @functools.cached_property
    def chat(self):
        release = Release(self.kubelet, "chat")
        release.apply()
        self.clients = Clients(release.addresses)
        self.clients.expect_progress()
        return release

    def check(self):
        """Runs after each step, and returns what it has seen."""
        if not self.clients:
            return ""
        self.chat.expect_green()
        self.clients.expect_progress()
        messages = list(self.clients.acknowledged)
        self.clients.expect_stored(messages)
        nodes = ", ".join(f"n{node}" for node in self.chat.roster())
        return f"; green with {nodes}; all {len(messages)} acknowledged messages are stored"

    def end_chat(self):
        if self.clients:
            self.clients.stop()
            self.chat.uninstall()
            self.clients = None

    def refusals(self):
        release = Release(self.kubelet, "refusals")
        for reason, values in REFUSALS:
            release.expect_refusal(reason, values)
        release.expect_refusal("begin with a letter", {}, name="1st.chat")
        assert not release.pods()

    def templates(self):
        """Every pod has the annotations, and a name that YAML would read as false stays a name."""
        release = Release(self.kubelet, "templates")
        release.add_bucket(ENDPOINT)
        annotations = {"sidecar.example/inject": "false"}
        release.values |= {
            "podAnnotations": annotations,
            "clientURL": "https://chat.example",
            "ingress": {"enabled": True},
        }
        objects = release.render("no", {"backup": {"to": BACKUPS}})
        objects += release.render("no", {"restore": BACKUPS})
        assert all(each["metadata"]["name"].split("-")[0] in ("no", "data") for each in objects)
        owners = [each for each in objects if each["kind"] in ("StatefulSet", "CronJob", "Job")]
        assert len(owners) == 12
        founded = release.render("no", {"founded": True})
        assert "no-init" not in [each["metadata"]["name"] for each in founded]
        for owner in owners:
            pod = owner["spec"].get("jobTemplate", owner)["spec"]["template"]
            assert pod["metadata"].get("annotations") == annotations, owner["metadata"]["name"]
        # Only a release with backups expects them, and the operator's own age stays.
        settings = release.values["settings"] | {"backup": {"ageSecondsMaximum": 0}}
        own_age = {"backup": {"to": BACKUPS}, "settings": settings}
        for values, ages in [({}, []), ({"backup": {"to": BACKUPS}}, ["691200"]), (own_age, ["0"])]:
            (nodes,) = [one for one in release.render("no", values) if one["kind"] == "StatefulSet"]
            assert sorted(set(re.findall(r'"ageSecondsMaximum":(\d+)', str(nodes)))) == ages, values

    def values(self):
        """The operator's additions reach every pod, and only a LoadBalancer changes its policy."""
        release = Release(self.kubelet, "values")
        variable = {"name": "SSL_CERT_FILE", "value": "/authorities/all.pem"}
        mount = {"name": "authorities", "mountPath": "/authorities"}
        release.values |= {
            "enabled": True,
            "podLabels": {"team": "chat"},
            "podSecurityContext": {"runAsNonRoot": True},
            "serviceAccountName": "chat",
            "extraEnv": [variable],
            "extraVolumes": [{"name": "authorities", "configMap": {"name": "authorities"}}],
            "extraVolumeMounts": [mount],
            "bucket": WITH_ROLE,
        }
        objects = release.render("chat", {"backup": {"to": BACKUPS, "deadlineSeconds": 2_000_000}})
        (cron,) = [each["spec"] for each in objects if each["kind"] == "CronJob"]
        assert cron["jobTemplate"]["spec"]["activeDeadlineSeconds"] == 2_000_000
        objects += release.render("chat", {"restore": BACKUPS})
        refusals = (CHART / "templates/refusals.yaml").read_text()
        for owner in [each for each in objects if each["kind"].endswith(("Set", "Job"))]:
            template = owner["spec"].get("jobTemplate", owner)["spec"]["template"]
            labels, pod = template["metadata"]["labels"], template["spec"]
            assert labels["team"] == "chat" and "team" not in str(owner["spec"].get("selector"))
            assert not pod["securityContext"].keys() & {"runAsUser", "runAsGroup", "fsGroup"}
            uses_bucket = labels.get("app.kubernetes.io/component") in ("backup", "restore")
            assert pod["serviceAccountName"] == ("backups" if uses_bucket else "chat")
            assert any("projected" in volume for volume in pod["volumes"]) == uses_bucket
            for container in pod["containers"] + pod.get("initContainers", []):
                assert variable in container["env"] and mount in container["volumeMounts"]
                allowed = [each for each in container["env"] if f'"{each["name"]}"' not in refusals]
                assert allowed == [variable], f"extraEnv could replace one of {allowed}"
        self.expect_nodes_with_bucket(release, variable)
        for service, policy in [
            ({"type": "LoadBalancer"}, "Local"),
            ({"type": "LoadBalancer", "externalTrafficPolicy": "Cluster"}, "Cluster"),
            ({"type": "NodePort"}, "Cluster"),
        ]:
            objects = release.render("chat", {"service": service})
            assert {each["spec"].get("externalTrafficPolicy") for each in objects} == {None, policy}
        self.expect_trusted_networks(release)
        self.expect_ingress_without_plain_text(release)

    def expect_ingress_without_plain_text(self, release):
        google = "kubernetes.io/ingress.allow-http"
        traefik = "traefik.ingress.kubernetes.io/router.tls"
        for url, given, expected in [
            ("https://chat.example", {}, {google: "false", traefik: "true"}),
            ("https://chat.example", {traefik: "false"}, {google: "false", traefik: "false"}),
            ("http://chat.example", {}, {}),
        ]:
            values = {"clientURL": url, "ingress": {"enabled": True, "annotations": given}}
            (ingress,) = [one for one in release.render("chat", values) if one["kind"] == "Ingress"]
            annotations = ingress["metadata"]["annotations"]
            del annotations["kubectl.kubernetes.io/last-applied-configuration"]
            assert annotations == expected, values

    def expect_trusted_networks(self, release):
        """Only an Ingress makes the chart write a list, and the operator's list replaces that."""
        for values, networks in [
            ({"settings": {}}, None),
            (TRUSTS_NOBODY, []),
            (WITH_TLS | {"service": {"type": "LoadBalancer"}}, None),
            (WITH_INGRESS | {"bucket": {"endpoint": "http://s3.files.svc"}}, ["0.0.0.0/0", "::/0"]),
            (WITH_INGRESS | {"settings": {"trustedNetworks": ["10.1.0.0/16"]}}, ["10.1.0.0/16"]),
        ]:
            objects = release.render("chat", values)
            (nodes,) = [each for each in objects if each["kind"] == "StatefulSet"]
            (prepare,) = nodes["spec"]["template"]["spec"]["initContainers"]
            (text,) = [each["value"] for each in prepare["env"] if each["name"] == "SETTINGS"]
            settings = json.loads(text)
            assert settings.get("trustedNetworks") == networks, values
            assert "accounts" not in settings, values

    def expect_nodes_with_bucket(self, release, variable):
        for bucket in WITH_KEY, WITH_ROLE:
            release.values["bucket"] = bucket | {"attachments": True}
            (nodes,) = [each for each in release.render("chat", {}) if each["kind"].endswith("Set")]
            pod = nodes["spec"]["template"]["spec"]
            (node,) = pod["containers"]
            assert {"name": "AWS_ENDPOINT_URL", "value": bucket["endpoint"]} in node["env"]
            assert variable in node["env"] and ("envFrom" in node) == ("secret" in bucket)
            assert pod["serviceAccountName"] == bucket.get("serviceAccountName", "chat")
            for elements in pod["volumes"], node["volumeMounts"]:
                assert any(each["name"] == "role" for each in elements) == ("role" in bucket)

    def expect_zones(self, release):
        """The nodes have their real zones, or else a notice says that these are unknown."""
        workers = [pod["spec"]["nodeName"] for pod in release.pods()]
        zones = sorted(ZONES[name] if self.knows_zones else f"worker:{name}" for name in workers)
        wait_for(f"the zones {zones}", lambda: release.zones() == zones, 30)

        def has_notice():
            return any("real zone" in each["what"] for each in release.status()["diagnosis"])

        wait_for("a notice just for unknown zones", lambda: has_notice() != self.knows_zones, 30)

    def install(self):
        assert {ZONES[self.chat.pod(ordinal).worker] for ordinal in range(3)} == {"a", "b", "c"}
        self.expect_zones(self.chat)
        assert [self.chat.pod(ordinal).restarts_count for ordinal in range(3)] == [0, 0, 0]
        self.chat.expect_refusal("cannot change", {"cluster": "other"})
        self.chat.expect_refusal("cannot change", {"initialNodes": 1})

    def roll(self):
        """An upgrade waits for a node that hangs, and then restarts every pod."""
        old = self.chat.uids()
        self.chat.pod(1).send(signal.SIGSTOP)
        self.chat.expect_refusal("no pod was", {"image": "rookery:2", "waitSeconds": 3})
        assert self.chat.uids() == old
        self.chat.pod(1).send(signal.SIGCONT)
        self.chat.apply(image="rookery:2")
        self.chat.wait_until_ready(without=old.values())
        self.chat.clusterctl("upgrade", "finish")

    def evict(self):
        """While a node hangs, no other pod is evicted, and one that is deleted keeps running."""
        chat = self.chat
        hanging, deleted = chat.pod(1), chat.pod(2)
        hanging.send(signal.SIGSTOP)
        budget = "/apis/policy/v1/namespaces/chat/poddisruptionbudgets/chat"
        wait_for(
            "the budget", lambda: not self.plane.call("GET", budget)["status"]["disruptionsAllowed"]
        )
        eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "chat-2"}}
        assert self.plane.request("POST", f"{deleted.path}/eviction", eviction)[0] == 429
        chat.kubectl("delete", "pod", "chat-2", "--wait=false")
        log = deleted.log("preStop")
        wait_for("two refusals", lambda: log.exists() and log.read_text().count("must not") > 1, 60)
        self.clients.expect_progress()
        assert deleted.process.poll() is None
        hanging.send(signal.SIGCONT)
        chat.wait_until_ready(without=[deleted.about["uid"]])

    def replace(self):
        """Only the probe says when the next pod may lose its volume."""
        ids = list(self.chat.roster())
        wait_for("a history to copy", lambda: len(self.clients.acknowledged) > 1000)
        for ordinal in range(3):
            old = self.chat.pod(ordinal).volumes["data"]
            self.chat.replace_volume(ordinal)
            assert self.chat.pod(ordinal).volumes["data"] != old
            # The preStop hook would hide a probe that has passed too early.
            other = str(ids[ordinal - 1])
            result = self.chat.pod(0).execute("clusterctl", "status", "--may-stop", other, "--json")
            obstacles = json.loads(result.stdout)["obstacles"]
            assert not any(re.search(r"\bg\d", text) for text in obstacles), obstacles
            shutil.rmtree(old)
        assert list(self.chat.roster()) == ids

    def scale(self, count):
        old = self.chat.uids()
        self.chat.apply(nodes=count)
        self.chat.wait_until_ready()
        new = self.chat.uids()
        assert all(old[name] == new[name] for name in old.keys() & new.keys()), "a pod restarted"

    def grow(self):
        self.scale(5)
        wait_for(
            "replicas on all", lambda: all(row["replicas"] for row in self.chat.roster().values())
        )

    def shrink(self):
        self.grow()
        self.scale(3)
        assert len(json.loads(self.chat.kubectl("get", "pvc", "--output=json"))["items"]) == 5
        # The cluster that has removed this pod's node is green, so the data may go.
        (old,) = self.chat.folders(3)
        self.scale(4)
        assert old not in self.chat.folders(3) and not self.chat.set_aside(3)
        self.scale(3)

    def rejoin(self):
        """A removed node stays out until its pod is deleted, and then returns under a new id."""
        chat = self.chat
        self.scale(4)
        pod = chat.pod(1)
        (old,) = chat.folders(1)
        chat.clusterctl("node", "remove", old, "--wait", "240")
        wait_for("a restart of the removed node", lambda: pod.restarts_count > 1)
        assert len(chat.roster()) == 3 and chat.folders(1) == [old]
        chat.delete_pod(1)
        assert chat.folders(1) == [f"n{max(chat.roster())}"] != [old]
        # The volume of an initial node does not say to which cluster it belonged.
        assert chat.set_aside(1) == [old]
        self.scale(3)

    def rollback(self):
        """A rollback to fewer pods removes the surplus nodes too."""
        self.scale(4)
        result = self.chat.helm("rollback", "chat", "--wait", "--timeout=10m")
        assert result.returncode == 0, result.stderr
        self.chat.values["nodes"] = 3
        self.chat.wait_until_ready()

    def restart(self):
        self.scale(4)
        self.chat.kubectl("scale", "statefulset", "chat", "--replicas=0")
        wait_for("the end of all pods", lambda: not self.chat.pods())
        self.chat.expect_refusal("while all pods are stopped", {"nodes": 3})
        self.chat.kubectl("scale", "statefulset", "chat", "--replicas=4")
        self.chat.wait_until_ready()
        self.scale(3)

    def backup(self):
        """The CronJob's own schedule starts the backup."""
        self.plane.start_bucket("backups")
        self.chat.add_bucket(ENDPOINT)
        self.backed_up, self.backed_up_clients = list(self.clients.acknowledged), self.clients
        self.chat.apply(backup={"to": BACKUPS, "schedule": "* * * * *", "keep": 2})
        path = "/apis/batch/v1/namespaces/chat/cronjobs/chat-backup"
        wait_for(
            "a backup", lambda: self.plane.call("GET", path)["status"].get("lastSuccessfulTime")
        )
        self.chat.apply(backup={"to": BACKUPS})

    def restore(self):
        if self.backed_up is None:
            self.backup()
        self.chat.expect_refusal("needs a new release", {"restore": BACKUPS})
        clients = self.clients
        self.end_chat()
        release = Release(self.kubelet, "restored", secrets_of=self.chat, zones="abc")
        release.add_bucket(ENDPOINT)
        result = release.attempt({"restore": "s3://backups/other"}, "--wait", "--wait-for-jobs")
        assert result.returncode != 0, result.stdout
        release.expect_refusal("restore must stay set", {})
        release.apply(restore=BACKUPS)
        self.expect_restore_keeps_files(release)
        release.apply()
        assert not release.pods()
        release.apply(restore="")
        release.expect_green()
        clients.addresses = release.addresses
        clients.log_in_again()
        clients.expect_stored(self.backed_up)
        # Volumes on which nodes have run are never filled again.
        release.uninstall()
        assert release.attempt({"restore": BACKUPS}, "--wait", "--wait-for-jobs").returncode != 0
        release.uninstall()
        release.apply()
        clients.expect_stored(self.backed_up)
        release.uninstall()

    def expect_restore_keeps_files(self, release):
        """A job deletes neither files of unknown origin, nor restored ones if it gets no others."""
        claim = json.loads(release.kubectl("get", "pvc", "data-chat-0", "--output=json"))
        volume = self.plane.folder / "volumes" / claim["metadata"]["uid"]
        files = set((volume / "n1").iterdir())

        def log_of_failure():
            result = release.attempt({"restore": "s3://backups/other"}, "--output=json")
            job = f"job/chat-restore-{json.loads(result.stdout)['version']}-0"
            release.kubectl("wait", job, "--for=condition=Failed", "--timeout=240s")
            assert set((volume / "n1").iterdir()) == files
            return release.kubectl("logs", job)

        (volume / "restored").unlink()
        assert "unknown origin" in log_of_failure()
        (volume / "restored").touch()
        assert "s3://backups/other" in log_of_failure()

    def role(self):
        """A drill on five volumes, with a role and another user, prunes no real backup."""
        if self.backed_up is None:
            self.backup()
        self.end_chat()
        prefix = self.plane.folder / "minio/backups/chat"
        real = set(prefix.glob("*/manifest-*"))
        release = Release(self.kubelet, "role", secrets_of=self.chat, zones="aabbc")
        release.kubectl("create", "serviceaccount", "backups")
        release.apply(
            nodes=5,
            initialNodes=5,
            restore=BACKUPS,
            bucket=WITH_ROLE,
            backup={"to": BACKUPS, "keep": 1, "schedule": "0 0 29 2 *"},
            podSecurityContext={"runAsUser": 1000680000, "runAsGroup": 0, "fsGroup": 1000680000},
        )
        release.apply(restore="")
        release.expect_green()
        self.backed_up_clients.addresses = release.addresses
        self.backed_up_clients.log_in_again()
        self.backed_up_clients.expect_stored(self.backed_up)
        release.kubectl("create", "job", "drill", "--from=cronjob/chat-backup")
        release.kubectl("wait", "job/drill", "--for=condition=Complete", "--timeout=240s")
        assert real and real < set(prefix.glob("*/manifest-*"))
        release.uninstall()

    def hosts(self):
        """Five pods begin at once on shared workers, each with a host name of its own."""
        self.end_chat()
        release = Release(self.kubelet, "hosts")
        release.apply(
            nodes=5,
            shareWorkers=True,
            perNodeHosts=True,
            clientURL="https://chat.example",
            ingress={"enabled": True, "tlsSecret": "chat-tls"},
            settings={
                "shards": 2,
                "push": {"webpush": {"contact": "https://example.org/$(DOMAIN)$$"}},
            },
        )
        release.expect_green()
        rows = release.roster().values()
        assert all(row["zone"].startswith("worker-") for row in rows), rows
        ingress = json.loads(release.kubectl("get", "ingress", "chat", "--output=json"))
        hosts = {f"https://{rule['host']}" for rule in ingress["spec"]["rules"]}
        assert hosts == {"https://chat.example", *(row["client"] for row in rows)}, rows
        assert release.addresses("chat-4") == [release.pod(4).address]
        file = release.pod(4).volumes["configuration"] / "cluster.json5"
        assert "/$(DOMAIN)$$" in file.read_text() and '"proxiesCount":1' in file.read_text()
        release.uninstall()

    def tls(self):
        """With the values of kubernetes.md, the pods serve TLS, and only probes in plain text."""
        self.end_chat()
        release = Release(self.kubelet, "tls")
        certificate, key = (self.plane.folder / f"chat.{ending}" for ending in ["crt", "key"])
        run(
            *"openssl req -x509 -nodes -newkey ec -pkeyopt group:P-256 -subj /CN=chat".split(),
            *("-addext", "subjectAltName=DNS:chat.example", "-out", certificate, "-keyout", key),
        )
        release.kubectl("create", "secret", "tls", "chat-tls", "--cert", certificate, "--key", key)
        page = (ROOT / "Sources/Manual/kubernetes.md").read_text()
        section = page.split("\n## Who reaches the nodes\n")[1]
        values = self.plane.folder / "tls.yaml"
        values.write_text(re.findall(r"```yaml\n(.*?)```", section, re.DOTALL)[0])
        del release.values["settings"]["trustedNetworks"]
        # Helm would wait for the address of a load balancer.
        release.apply("--values", values, "--set=service.type=NodePort")
        release.expect_green()
        trust = ssl.create_default_context(cafile=certificate)
        for address in (release.pod(ordinal).address for ordinal in range(3)):
            assert http_status(address, 8081, "/", 60) == 403
            plain = socket.create_connection((address, 8081), 60)
            with trust.wrap_socket(plain, server_hostname="chat.example") as secure:
                secure.sendall(b"GET / HTTP/1.1\r\nHost: chat.example\r\n\r\n")
                assert secure.recv(12) == b"HTTP/1.1 200"
        release.uninstall()

    def trial(self):
        """One node grows to three. Its pod then loses its volume, and starts no second cluster."""
        self.end_chat()
        release = Release(self.kubelet, "trial")
        release.apply(nodes=1, initialNodes=1)
        clients = Clients(release.addresses)
        release.delete_pod(0)
        release.apply(nodes=3)
        release.clusterctl("set", "replicas", "3")
        wait_for(
            "replicas on all",
            lambda: all(len(row["replicas"]) == 6 for row in release.roster().values()),
        )
        release.expect_green()
        release.replace_volume(0)
        release.expect_green()
        clients.stop()
        clients.expect_stored(clients.acknowledged)
        release.uninstall()

    def zones(self):
        """Four initial nodes agree on their voters. The fifth is the only one in its zone."""
        self.end_chat()
        release = Release(self.kubelet, "zones", zones="aabbc")
        release.apply(nodes=5, initialNodes=4)
        release.expect_green()
        self.expect_zones(release)
        if self.knows_zones:
            release.expect_refusal("would lose zone c,", {"nodes": 4})
            assert [row["state"] for row in release.roster().values()] == ["active"] * 5
        release.apply(nodes=4, allowZoneLoss=self.knows_zones)
        assert len(release.roster()) == 4
        release.uninstall()

    def empty(self):
        """All initial nodes lose their volumes while another one runs, and start no new cluster."""
        self.end_chat()
        release = Release(self.kubelet, "empty")
        release.apply(nodes=4)
        cluster_id = release.status()["cluster_id"]
        old = [release.pod(ordinal) for ordinal in range(3)]
        release.kubectl("delete", "pvc", "--wait=false", *(f"data-{pod.name}" for pod in old))
        for pod in old:
            pod.send(signal.SIGKILL)
        release.kubectl("delete", "pod", "--wait=false", *(pod.name for pod in old))

        def new_id(ordinal):
            pod = release.pod(ordinal)
            if pod in old or not pod.log("node").exists():
                return None
            result = pod.execute("clusterctl", "status", "--node", str(ordinal + 1), "--json")
            return json.loads(result.stdout).get("cluster_id")

        for ordinal in range(3):
            assert wait_for("a cluster id", functools.partial(new_id, ordinal)) == cluster_id
        survivor = release.pod(3)
        survivor.send(signal.SIGTERM)
        log = survivor.log("node")
        found = wait_for(
            "a start", lambda: re.search(r"g0 recovered at term ([1-9]\d*)", log.read_text())
        )
        line = f"echo --recover-coordination {found[1]} >/var/lib/rookery/options"
        assert survivor.execute("bash", "-c", line).returncode == 0
        survivor.send(signal.SIGTERM)
        wait_for(
            "a majority",
            lambda: not release.pod(0).execute("clusterctl", "node", "list").returncode,
        )
        release.uninstall()

    def foreign(self):
        """A volume of another cluster keeps its data, although this one has removed that id."""
        self.end_chat()
        release = Release(self.kubelet, "foreign")
        release.values["settings"]["replicas"] = 1
        release.apply(nodes=2, initialNodes=1)
        release.apply(nodes=1)
        release.wait_until_ready()
        file = release.pod(1).volumes["data"] / "cluster-id"
        assert file.read_text().strip() == release.status()["cluster_id"]
        file.write_text(file.read_text().strip()[::-1])
        release.apply(nodes=2)
        assert release.set_aside(1) == ["n2"] and release.folders(1) == ["n3"]
        release.uninstall()

    def earlier(self):
        """Upgrades an earlier release with the values that it had, which lack all newer ones."""
        self.end_chat()
        programs = self.earlier_checkout / ".build/release"
        self.kubelet.other_images["rookery:0"] = Image(self.plane.folder / "earlier", programs)
        release = Release(self.kubelet, "earlier")
        release.chart = self.earlier_checkout / CHART.relative_to(ROOT)
        release.add_bucket(ENDPOINT)
        # The earlier release does not know this key.
        networks = release.values["settings"].pop("trustedNetworks")
        release.apply(image="rookery:0", nodes=4, backup={"to": BACKUPS, "schedule": "0 0 29 2 *"})
        clients = Clients(release.addresses)
        old = release.uids()
        release.chart = CHART
        release.expect_refusal("raise it afterwards", {"image": "rookery:1", "nodes": 5})
        release.apply("--reuse-values", image="rookery:1")
        release.wait_until_ready(without=old.values())
        release.expect_green()
        self.expect_zones(release)
        assert list(release.roster()) == [1, 2, 3, 4]
        # The clients call in plain text, so to finish now would lock them out.
        refused = release.pod(0).execute("clusterctl", "upgrade", "finish")
        assert refused.returncode == 1 and "trustedNetworks" in refused.stderr, refused
        old = release.uids()
        release.values["settings"]["trustedNetworks"] = networks
        release.apply()
        release.wait_until_ready(without=old.values())
        release.expect_green()
        assert "nothing to do" not in release.clusterctl("upgrade", "finish")
        clients.expect_progress()
        release.expect_green()
        clients.stop()
        clients.expect_stored(clients.acknowledged)
        release.uninstall()


def main():
    parser = argparse.ArgumentParser(prog="scripts/test kubernetes")
    parser.add_argument("--keep", action="store_true")
    parser.add_argument("--default-gates", action="store_true")
    parser.add_argument("--earlier", type=pathlib.Path)
    parser.add_argument("steps", nargs="*", metavar="STEP")
    arguments = parser.parse_args()
    if unknown := set(arguments.steps) - set(Steps.NAMES):
        parser.error(f"there is no step {min(unknown)}: choose from {', '.join(Steps.NAMES)}")
    names = arguments.steps or [
        name for name in Steps.NAMES if name != "earlier" or arguments.earlier
    ]
    if "earlier" in names and not (
        arguments.earlier and (arguments.earlier / ".build/release/chatnode").exists()
    ):
        parser.error("the step earlier needs --earlier with a checkout that has a release build")
    folder = pathlib.Path(tempfile.mkdtemp(prefix="rookery-kubernetes-"))

    def fail(error):
        traceback.print_exception(error)
        print(f"failed; logs and volumes are in {folder}", file=sys.stderr, flush=True)
        os._exit(1)

    # A client or a pod that fails on its thread ends the run too.
    threading.excepthook = lambda failure: fail(failure.exc_value)
    sys.excepthook = lambda _, error, __: fail(error)
    os.umask(0o022)
    steps = Steps(folder, [] if arguments.default_gates else [ZONE_GATE], arguments.earlier)
    for name in Steps.NAMES:
        if name in names:
            start = time.monotonic()
            getattr(steps, name)()
            seen = steps.check()
            print(f"{name}: passed in {time.monotonic() - start:.0f} s{seen}", flush=True)
    steps.end_chat()
    # The kubelet's threads fail once the API server is gone.
    threading.excepthook = lambda _: None
    steps.plane.stop()
    if arguments.keep:
        print(f"logs and volumes are in {folder}", flush=True)
    else:
        shutil.rmtree(folder)
    os._exit(0)


main()
