-- {"kind": "counter", "name": "counter", "fence": <now-2>901858, "has_floor": false}
-- {"kind": "lock", "name": "held", "token": "d32ad281acd27b505b97b79c0eefd726", "fence": <now-1>155907, "holder": {"note": "the note"}}
-- {"kind": "detached", "name": "detached", "token": "9be404baedc8593fa1e0901bb4dce894"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["3d6b430c3fe72ee5e5e6f066fd8924cb", "88c1331cdf4779a01e9b1a116c17fe62"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["12780798541678888038566fe09eeec7", "e2eef0b16c6c321d308e70f0efe1c409"]}
-- {"kind": "agent_lease", "name": "leased", "token": "a6be4ad09091aee5345ba11f91453ad8"}
-- {"kind": "without_record", "name": "string", "token": "a5c30b4578540a93646bcdc1241688de"}
CREATE TABLE redlock_guard (id integer NOT NULL, mark text, settles bigint, CONSTRAINT redlock_guard_id_check CHECK ((id = 1)), CONSTRAINT redlock_guard_pkey PRIMARY KEY (id));
CREATE TABLE redlock_locks (name bytea NOT NULL, version bigint NOT NULL, owner text, expires bigint NOT NULL, fence bigint NOT NULL, more text, used bigint NOT NULL, CONSTRAINT redlock_locks_pkey PRIMARY KEY (name)) WITH (fillfactor='50');
CREATE TABLE redlock_notes (token text NOT NULL, note text NOT NULL, expires bigint NOT NULL, CONSTRAINT redlock_notes_pkey PRIMARY KEY (token)) WITH (fillfactor='50');
INSERT INTO redlock_guard VALUES (1, '1 <server> 5bedc133e5925f9229f8414c18c59497 1 600000 default', NULL);
INSERT INTO redlock_locks VALUES ('lock:counter', 2, NULL, 0, <now-2>901858, NULL, <now-1>078);
INSERT INTO redlock_locks VALUES ('lock:detached', 1, '9be404baedc8593fa1e0901bb4dce894', <now+539>339, 0, NULL, <now-1>339);
INSERT INTO redlock_locks VALUES ('lock:held', 1, 'd32ad281acd27b505b97b79c0eefd726', <now+539>194, <now-1>155907, NULL, <now-1>194);
INSERT INTO redlock_locks VALUES ('lock:leased', 1, 'a6be4ad09091aee5345ba11f91453ad8', <now+539>887, 0, NULL, <now-1>887);
INSERT INTO redlock_locks VALUES ('lock:permits', 2, NULL, <now+539>787, 0, E'1\npermit 2 12780798541678888038566fe09eeec7 <now+539>694\npermit 1 e2eef0b16c6c321d308e70f0efe1c409 <now+539>787\n', <now-1>788);
INSERT INTO redlock_locks VALUES ('lock:readers', 2, NULL, <now+539>539, 0, E'1\nreader 3d6b430c3fe72ee5e5e6f066fd8924cb <now+539>446\nreader 88c1331cdf4779a01e9b1a116c17fe62 <now+539>539\n', <now-1>540);
INSERT INTO redlock_locks VALUES ('lock:string', 1, 'a5c30b4578540a93646bcdc1241688de', <now+545>403, 0, NULL, <now-1>895);
INSERT INTO redlock_notes VALUES ('12780798541678888038566fe09eeec7', E'holder1\n<now-1>700\n6459\nvm\npython3\nholder 0', <now+539>701);
INSERT INTO redlock_notes VALUES ('3d6b430c3fe72ee5e5e6f066fd8924cb', E'holder1\n<now-1>452\n6459\nvm\npython3\nholder 0', <now+539>452);
INSERT INTO redlock_notes VALUES ('591505e4ec061f5397c6c8cd220dbc5c', E'holder1\n<now-2>956\n6459\nvm\npython3\n', <now+538>957);
INSERT INTO redlock_notes VALUES ('88c1331cdf4779a01e9b1a116c17fe62', E'holder1\n<now-1>544\n6459\nvm\npython3\nholder 1', <now+539>544);
INSERT INTO redlock_notes VALUES ('9be404baedc8593fa1e0901bb4dce894', E'holder1\n<now-1>352\n6459\nvm\npython3\n', <now+539>353);
INSERT INTO redlock_notes VALUES ('a5c30b4578540a93646bcdc1241688de', E'holder1\n<now-1>892\n6616\nvm\nredlock\n\n6d65', <now+1090>908);
INSERT INTO redlock_notes VALUES ('d32ad281acd27b505b97b79c0eefd726', E'holder1\n<now-1>204\n6459\nvm\npython3\nthe note', <now+539>205);
INSERT INTO redlock_notes VALUES ('e2eef0b16c6c321d308e70f0efe1c409', E'holder1\n<now-1>791\n6459\nvm\npython3\nholder 1', <now+539>792);
