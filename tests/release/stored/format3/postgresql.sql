-- {"kind": "counter", "name": "counter", "fence": <now-1>135513, "has_floor": false}
-- {"kind": "lock", "name": "held", "token": "b3dc3a7f3c98a51111e1abe90fee101c", "fence": <now-1>280868, "holder": {"note": "the note"}}
-- {"kind": "detached", "name": "detached", "token": "8295b2091acb98331b0280d40eb8e7aa"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["13d5e6ef574deb6637a316c5f982cec4", "ee259ab161ba98176465ae2381377a76"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["71ad0805060683679bafd16bc2a28a65", "96621c7c81db7ea24432dba32cc9af55"]}
-- {"kind": "agent_lease", "name": "leased", "token": "71c9e12d3e7a0dab8ce38970f4bb7641"}
-- {"kind": "string", "name": "string"}
-- {"kind": "hash", "name": "hash"}
-- {"kind": "sorted_set", "name": "sorted_set"}
-- {"kind": "long", "name": "one-hour", "expires": true}
-- {"kind": "long", "name": "no-expiry", "expires": false}
-- {"kind": "incr", "name": "incr", "fence": <now+0>309177, "has_marker": false}
CREATE TABLE redlock_guard (id integer NOT NULL, mark text, settles bigint, CONSTRAINT redlock_guard_id_check CHECK ((id = 1)), CONSTRAINT redlock_guard_pkey PRIMARY KEY (id));
CREATE TABLE redlock_locks (name bytea NOT NULL, version bigint NOT NULL, owner text, expires bigint NOT NULL, fence bigint NOT NULL, more text, used bigint NOT NULL, CONSTRAINT redlock_locks_pkey PRIMARY KEY (name)) WITH (fillfactor='50');
CREATE TABLE redlock_notes (token text NOT NULL, note text NOT NULL, expires bigint NOT NULL, CONSTRAINT redlock_notes_pkey PRIMARY KEY (token)) WITH (fillfactor='50');
INSERT INTO redlock_guard VALUES (1, '1 <server> 5bedc133e5925f9229f8414c18c59497 1 600000 default', NULL);
INSERT INTO redlock_locks VALUES ('lock:counter', <now-1>147866, NULL, 0, <now-1>135513, NULL, <now-1>236);
INSERT INTO redlock_locks VALUES ('lock:detached', <now-1>408377, '8295b2091acb98331b0280d40eb8e7aa', <now+539>408, 0, NULL, <now-1>408);
INSERT INTO redlock_locks VALUES ('lock:hash', <now+0>245710, '4cf5dbb677fee4d9ad4c5cdd2127ed30', <now+545>758, 0, NULL, <now+0>252);
INSERT INTO redlock_locks VALUES ('lock:held', <now-1>315734, 'b3dc3a7f3c98a51111e1abe90fee101c', <now+539>315, <now-1>280868, NULL, <now-1>315);
INSERT INTO redlock_locks VALUES ('lock:incr', <now+0>309374, NULL, 0, <now+0>309177, NULL, <now+0>316);
INSERT INTO redlock_locks VALUES ('lock:leased', <now+0>208719, '71c9e12d3e7a0dab8ce38970f4bb7641', <now+540>208, 0, NULL, <now+0>208);
INSERT INTO redlock_locks VALUES ('lock:no-expiry', <now+0>289560, '566f6a87e47b3cdabaf17fd8054c6895', <now+600>291, 0, NULL, <now+0>292);
INSERT INTO redlock_locks VALUES ('lock:one-hour', <now+0>271025, 'b4c482e63f6ea912ebf58b33cfb4662c', <now+600>275, 0, NULL, <now+0>276);
INSERT INTO redlock_locks VALUES ('lock:permits', <now-1>711766, NULL, <now+540>097, 0, E'1\npermit 2 71ad0805060683679bafd16bc2a28a65 <now+539>696\npermit 1 96621c7c81db7ea24432dba32cc9af55 <now+540>097\n', <now+0>101);
INSERT INTO redlock_locks VALUES ('lock:readers', <now-1>504053, NULL, <now+539>596, 0, E'1\nreader 13d5e6ef574deb6637a316c5f982cec4 <now+539>502\nreader ee259ab161ba98176465ae2381377a76 <now+539>596\n', <now-1>598);
INSERT INTO redlock_locks VALUES ('lock:sorted_set', <now+0>261866, '3c8495fc676d938542ee853c7bd7149a', <now+545>770, 0, NULL, <now+0>264);
INSERT INTO redlock_locks VALUES ('lock:string', <now+0>225790, '986e7cba3b072ea45c642e211ba90ff2', <now+545>738, 0, NULL, <now+0>232);
INSERT INTO redlock_notes VALUES ('13d5e6ef574deb6637a316c5f982cec4', E'holder1\n<now-1>512\n6038\nvm\npython3\nholder 0', <now+539>514);
INSERT INTO redlock_notes VALUES ('3c8495fc676d938542ee853c7bd7149a', E'holder1\n<now+0>261\n6185\nvm\nredlock\n\n017265646c6f636b3a7a323a6d65313a37', <now+606>269);
INSERT INTO redlock_notes VALUES ('4cf5dbb677fee4d9ad4c5cdd2127ed30', E'holder1\n<now+0>244\n6185\nvm\nredlock\n\n017265646c6f636b3a68323a6d65313a32', <now+606>257);
INSERT INTO redlock_notes VALUES ('566f6a87e47b3cdabaf17fd8054c6895', E'holder1\n<now+0>288\n6185\nvm\nredlock\nhas no end\n6d65', <now+606>297);
INSERT INTO redlock_notes VALUES ('71ad0805060683679bafd16bc2a28a65', E'holder1\n<now-1>771\n6038\nvm\npython3\nholder 0', <now+539>901);
INSERT INTO redlock_notes VALUES ('71c9e12d3e7a0dab8ce38970f4bb7641', E'holder1\n<now+0>216\n6185\nvm\nredlock\n', <now+540>218);
INSERT INTO redlock_notes VALUES ('8295b2091acb98331b0280d40eb8e7aa', E'holder1\n<now-1>416\n6038\nvm\npython3\n', <now+539>419);
INSERT INTO redlock_notes VALUES ('96621c7c81db7ea24432dba32cc9af55', E'holder1\n<now+0>105\n6038\nvm\npython3\nholder 1', <now+540>111);
INSERT INTO redlock_notes VALUES ('986e7cba3b072ea45c642e211ba90ff2', E'holder1\n<now+0>220\n6185\nvm\nredlock\n\n6d65', <now+606>237);
INSERT INTO redlock_notes VALUES ('b3dc3a7f3c98a51111e1abe90fee101c', E'holder1\n<now-1>324\n6038\nvm\npython3\nthe note', <now+539>331);
INSERT INTO redlock_notes VALUES ('b4c482e63f6ea912ebf58b33cfb4662c', E'holder1\n<now+0>270\n6185\nvm\nredlock\n\n6d65', <now+606>281);
INSERT INTO redlock_notes VALUES ('e2fe922f05b82bee390a240965c1118a', E'holder1\n<now-1>156\n6038\nvm\npython3\n', <now+539>163);
INSERT INTO redlock_notes VALUES ('ee259ab161ba98176465ae2381377a76', E'holder1\n<now-1>604\n6038\nvm\npython3\nholder 1', <now+539>611);
INSERT INTO redlock_notes VALUES ('long1:566f6a87e47b3cdabaf17fd8054c6895', '6c6f636b3a6e6f2d657870697279', <now+606>305);
INSERT INTO redlock_notes VALUES ('long1:b4c482e63f6ea912ebf58b33cfb4662c', '6c6f636b3a6f6e652d686f7572', <now+606>286);
INSERT INTO redlock_notes VALUES ('value1:3c8495fc676d938542ee853c7bd7149a', '<hex:000000000000000000000000000000<now+545>7700000000000000000000000000000000000000001s 0 5507 <now+0>261 1 2401380837271535619%0A%01redlock%3Az2%3Ame1%3A7>', <now+606>266);
INSERT INTO redlock_notes VALUES ('value1:4cf5dbb677fee4d9ad4c5cdd2127ed30', '<hex:000000000000000000000000000000<now+545>7580000000000000000000000000000000000000001s 0 5507 <now+0>244 1 2401380837271535618%0A%01redlock%3Ah2%3Ame1%3A2>', <now+606>254);
INSERT INTO redlock_notes VALUES ('value1:566f6a87e47b3cdabaf17fd8054c6895', '<hex:000000000000000000000000000000<now+600>2910000000000000000000000000000000000000001s 9223372036854775807 0 <now+0>288 1 2401380837271535621%0Ame>', <now+606>294);
INSERT INTO redlock_notes VALUES ('value1:986e7cba3b072ea45c642e211ba90ff2', '<hex:000000000000000000000000000000<now+545>7380000000000000000000000000000000000000001s 0 5507 <now+0>220 1 2401380837271535617%0Ame>', <now+606>234);
INSERT INTO redlock_notes VALUES ('value1:b4c482e63f6ea912ebf58b33cfb4662c', '<hex:000000000000000000000000000000<now+600>2750000000000000000000000000000000000000001s 3036416 36416 <now+0>270 1 2401380837271535620%0Ame>', <now+606>278);
