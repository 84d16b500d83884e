"""A class is encrypted unless both sides ask for plain text, and the page's code admits only browsers."""
import asyncio
import hashlib
import hmac
import json
import ssl
import unittest
import urllib.error
import urllib.request

import websockets
from class_programs import Host
from command_line import CommandLineTest
from ports import reserved_port

RUN = "welcome", "--set=workers=1", "--set=stop.steps=2", "--set=data.train=100", "--set=data.test=50"
ANY_CERTIFICATE = ssl._create_unverified_context()


def greet(port, role, code, uses_tls):
    """Joins as net/PROTOCOL.md says, and returns the host's last message."""
    async def join():
        place, path = f"{'s' * uses_tls}://127.0.0.1:{port}", "/rondo/1" + "/browser" * (role == "browser")
        async with websockets.connect(f"ws{place}{path}", subprotocols=["rondo.1"], origin=f"http{place}",
                                      ssl=ANY_CERTIFICATE if uses_tls else None) as connection:
            challenge = json.loads(await connection.recv())
            if challenge["type"] != "challenge":
                return challenge
            fingerprint = b""
            if uses_tls and role != "browser":
                fingerprint = hashlib.sha256(connection.transport.get_extra_info("ssl_object").getpeercert(True)).digest()
            key = hashlib.pbkdf2_hmac("sha256", code.replace("-", "")[:6].encode(), bytes.fromhex(challenge["salt"]),
                                      challenge["iterations"])
            proof = hmac.digest(key, b"rondo client" + bytes.fromhex(challenge["nonce"]) + bytes(32) + role.encode() + fingerprint,
                                "sha256")
            await connection.send(json.dumps({"type": "hello", "version": 1, "role": role, "name": "x", "nonce": "00" * 32,
                                              "proof": proof.hex()}))
            return json.loads(await connection.recv())
    return asyncio.run(join())


class EncryptedClass(CommandLineTest):
    def page_of(self, host):
        return host.wait_for(r"in a browser: (\S+)/#(\w{6})").groups()

    def test_every_way_to_name_the_host_is_encrypted(self):
        host = Host(self, *RUN, "--set=workers=3", "--set=name=A secret name")
        self.assertEqual((host.scheme, len(host.code)), ("wss", 19))
        taps = [host.tap() for _ in range(3)]
        for tap, scheme, code in zip(taps, ("wss://", "ws://", ""), (host.code, host.code[:7], host.code[:7])):
            host.start("worker", f"--join={scheme}127.0.0.1:{tap.port}", "--code", code, "--relay", "--quiet")
        self.assertEqual(host.finish()["status"], "finished")
        for tap in taps:
            self.assertGreater(len(tap.streams), 1)  # with its relays
            self.assertEqual({bytes(stream[:2]) for stream in tap.streams}, {b"\x16\x03"})
            self.assertNotIn(b"secret name", b"".join(tap.answers))

    def test_each_code_admits_only_its_own_roles(self):
        host = Host(self, *RUN)
        origin, page_code = self.page_of(host)
        self.assertIn(b"<html", urllib.request.build_opener(urllib.request.ProxyHandler({})).open(origin).read())
        self.assertEqual(origin, f"http://127.0.0.1:{host.port}")
        self.assertEqual(greet(host.port, "browser", page_code, False)["type"], "welcome")
        self.assertEqual(greet(host.port, "viewer", host.code, True)["type"], "welcome")
        self.assertEqual(greet(host.port, "viewer", page_code, True)["code"], 4001)
        self.assertEqual(greet(host.port, "browser", host.code, False)["code"], 4001)

    def test_a_plain_client_is_told_the_version_and_the_option(self):
        host, version = Host(self, *RUN), self.cli("--version").stdout.split()[1]
        self.assertRegex(greet(host.port, "worker", host.code, False)["why"], f"{version}.*--plain")
        refused = self.cli("worker", "--plain", f"--join=127.0.0.1:{host.port}", "--code", host.code[:7], code=1)
        self.assertRegex(refused.stderr, f"{version}.*--plain")

    def test_no_client_falls_back_to_a_plain_class(self):
        host = Host(self, *RUN, "--plain")
        self.assertEqual(self.page_of(host)[1], host.code.replace("-", ""))
        self.assertEqual(greet(host.port, "viewer", host.code, False)["type"], "welcome")
        for command in "worker", "watch", "answer":
            tap = host.tap()
            client = host.start(command, f"--join=ws://127.0.0.1:{tap.port}", "--code", host.code, "--json")
            if command != "answer":  # which leaves when its input ends
                self.assertIn("--plain", client.communicate(timeout=60)[0])
            self.assertFalse(any(b"GET" in stream for stream in tap.streams))
        host.start(*host.line[0].split()[1:])
        self.assertEqual(host.finish()["status"], "finished")

    def test_secure_gives_the_page_https(self):
        host = Host(self, *RUN, "--secure")
        origin, page_code = self.page_of(host)
        self.assertEqual(origin, f"https://127.0.0.1:{host.port}")
        self.assertEqual(greet(host.port, "browser", page_code, True)["type"], "welcome")
        with self.assertRaisesRegex(urllib.error.HTTPError, "403"):
            urllib.request.build_opener(urllib.request.ProxyHandler({})).open(origin.replace("https", "http"))

    def test_a_code_that_is_used_again_keeps_its_certificate_and_its_page(self):
        def codes(*options, port=0):
            host = Host(self, *RUN, *options, port=port)
            page_code = self.page_of(host)[1]
            host.process.kill()
            host.process.wait()
            return host.code, page_code

        given = codes("--code=K7M-Q2X")
        self.assertEqual([codes("--code=K7M-Q2X"), codes("--code", given[0])], [given, given])
        self.assertNotEqual(codes("--code=K7M-Q2Y")[1], given[1])
        port = reserved_port()
        interrupted = codes(port=port)
        self.assertEqual([codes(port=port), codes("--code", interrupted[0], port=port)], [interrupted, interrupted])


if __name__ == "__main__":
    unittest.main()
