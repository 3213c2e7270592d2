-- {"kind": "counter", "name": "counter", "fence": <now-3>829408, "has_floor": false}
-- {"kind": "lock", "name": "held", "token": "8622fdfbcf1b2da8e9098025b1ac199e", "fence": <now-2>088529, "holder": {"note": "the note", "value": "the value"}}
-- {"kind": "detached", "name": "detached", "token": "e6aa1e57d90b6b3e3312ca2482bdc9d3"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["7c6bea43267defaaa17bbd6c294983f8", "fe8eb8a6b12c924926ca6a7b75bbbc8d"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["3f78c9b833f43eb726937cdf924b0de1", "eb4947f46d762b5c3b4fa4ecac9ffe78"]}
-- {"kind": "adopted", "name": "adopted", "token": "2fb28c1fafd53d708dea82a1ccff4c8f"}
-- {"kind": "agent_lease", "name": "leased", "token": "748143f22056e1aa384fdb5a1efb702f"}
-- {"kind": "string", "name": "string"}
-- {"kind": "hash", "name": "hash"}
-- {"kind": "sorted_set", "name": "sorted_set"}
-- {"kind": "long", "name": "one-hour", "expires": true}
-- {"kind": "long", "name": "no-expiry", "expires": false}
-- {"kind": "incr", "name": "incr", "fence": <now-1>465237, "has_marker": true}
-- {"kind": "ticket", "name": "resumed", "token": "eb3021612b6cad267e5b7655eb95bf4e", "ticket": "0.eb3021612b6cad267e5b7655eb95bf4e.fd725c2e5ea00c41"}
-- {"kind": "string", "name": "noted"}
CREATE TABLE redlock_guard (id integer NOT NULL, mark text, settles bigint, CONSTRAINT redlock_guard_id_check CHECK ((id = 1)), CONSTRAINT redlock_guard_pkey PRIMARY KEY (id));
CREATE TABLE redlock_locks (name bytea NOT NULL, version bigint NOT NULL, owner text, expires bigint NOT NULL, fence bigint NOT NULL, more text, used bigint NOT NULL, CONSTRAINT redlock_locks_pkey PRIMARY KEY (name)) WITH (fillfactor='50');
CREATE TABLE redlock_notes (token text NOT NULL, note text NOT NULL, expires bigint NOT NULL, CONSTRAINT redlock_notes_pkey PRIMARY KEY (token)) WITH (fillfactor='50');
INSERT INTO redlock_guard VALUES (1, '1 <server> 5bedc133e5925f9229f8414c18c59497 1 600000 default', NULL);
INSERT INTO redlock_locks VALUES ('lock:adopted', <now-1>014069, '2fb28c1fafd53d708dea82a1ccff4c8f', <now+539>138, 0, NULL, <now-1>147);
INSERT INTO redlock_locks VALUES ('lock:counter', <now-3>891860, NULL, 0, <now-3>829408, NULL, <now-2>026);
INSERT INTO redlock_locks VALUES ('lock:detached', <now-2>252314, 'e6aa1e57d90b6b3e3312ca2482bdc9d3', <now+538>252, 0, NULL, <now-2>252);
INSERT INTO redlock_locks VALUES ('lock:hash', <now-1>322374, 'fbf8ff7db4338194c1f56b3d52da63c3', <now+544>835, 0, NULL, <now-1>329);
INSERT INTO redlock_locks VALUES ('lock:held', <now-2>135570, '8622fdfbcf1b2da8e9098025b1ac199e', <now+538>135, <now-2>088529, NULL, <now-2>135);
INSERT INTO redlock_locks VALUES ('lock:incr', <now-1>465456, NULL, 0, <now-1>465237, NULL, <now-1>472);
INSERT INTO redlock_locks VALUES ('lock:leased', <now-1>275183, '748143f22056e1aa384fdb5a1efb702f', <now+539>275, 0, NULL, <now-1>275);
INSERT INTO redlock_locks VALUES ('lock:no-expiry', <now-1>419899, '4b760ec1b14df9a101d605fcaa615f67', <now+3155695199>444, 0, NULL, <now-1>445);
INSERT INTO redlock_locks VALUES ('lock:noted', <now-1>573140, '953360d76358341e370369787c5a87cf', <now+545>128, 0, NULL, <now-1>621);
INSERT INTO redlock_locks VALUES ('lock:one-hour', <now-1>356481, '01a42b1c06c42555f4d73e2db7168a08', <now+3635>772, 0, NULL, <now-1>374);
INSERT INTO redlock_locks VALUES ('lock:permits', <now-2>727625, NULL, <now+538>882, 0, E'1\npermit 2 3f78c9b833f43eb726937cdf924b0de1 <now+538>727\npermit 1 eb4947f46d762b5c3b4fa4ecac9ffe78 <now+538>882\n', <now-2>882);
INSERT INTO redlock_locks VALUES ('lock:readers', <now-2>474138, NULL, <now+538>609, 0, E'1\nreader 7c6bea43267defaaa17bbd6c294983f8 <now+538>473\nreader fe8eb8a6b12c924926ca6a7b75bbbc8d <now+538>609\n', <now-2>609);
INSERT INTO redlock_locks VALUES ('lock:resumed', <now-1>477644, 'eb3021612b6cad267e5b7655eb95bf4e', <now+539>477, 0, NULL, <now-1>477);
INSERT INTO redlock_locks VALUES ('lock:sorted_set', <now-1>338675, 'a4aed8f3eaac566092ae593181427171', <now+544>855, 0, NULL, <now-1>349);
INSERT INTO redlock_locks VALUES ('lock:string', <now-1>295333, 'bcd1723804d4bcafdb3939a3b945957f', <now+544>811, 0, NULL, <now-1>305);
INSERT INTO redlock_locks VALUES ('redlock:adoption:6559015071507257023', <now-1>124082, '8b98d051d1ec3575d1ca8795ca475baf', <now+1145>140, 0, NULL, <now-1>138);
INSERT INTO redlock_notes VALUES ('01a42b1c06c42555f4d73e2db7168a08', E'holder1\n<now-1>355\n0\nvm/127.0.0.1:34498\n\n\n6d65', <now+4241>781);
INSERT INTO redlock_notes VALUES ('2fb28c1fafd53d708dea82a1ccff4c8f', E'holder1\n<now-1>150\n5110\nvm\nadopter\n', <now+1079>153);
INSERT INTO redlock_notes VALUES ('3f78c9b833f43eb726937cdf924b0de1', E'holder1\n<now-2>736\n4938\nvm\npython3\nholder 0', <now+538>741);
INSERT INTO redlock_notes VALUES ('4b760ec1b14df9a101d605fcaa615f67', E'holder1\n<now-1>419\n0\nvm/127.0.0.1:34498\n\nhas no end\n6d65', <now+3155695805>450);
INSERT INTO redlock_notes VALUES ('748143f22056e1aa384fdb5a1efb702f', E'holder1\n<now-1>286\n0\nvm/127.0.0.1:34498\n\n', <now+539>288);
INSERT INTO redlock_notes VALUES ('7c6bea43267defaaa17bbd6c294983f8', E'holder1\n<now-2>480\n4938\nvm\npython3\nholder 0', <now+538>484);
INSERT INTO redlock_notes VALUES ('8622fdfbcf1b2da8e9098025b1ac199e', E'holder1\n<now-2>140\n4938\nvm\npython3\nthe note\n7468652076616c7565\n<now-2>088529', <now+1078>140);
INSERT INTO redlock_notes VALUES ('953360d76358341e370369787c5a87cf', E'holder1\n<now-1>588\n4938\nvm\npython3\n\n6d65', <now+1079>589);
INSERT INTO redlock_notes VALUES ('a4aed8f3eaac566092ae593181427171', E'holder1\n<now-1>337\n0\nvm/127.0.0.1:34498\n\n\n017265646c6f636b3a7a323a6d65313a37', <now+605>353);
INSERT INTO redlock_notes VALUES ('bcd1723804d4bcafdb3939a3b945957f', E'holder1\n<now-1>292\n0\nvm/127.0.0.1:34498\n\n\n6d65', <now+605>314);
INSERT INTO redlock_notes VALUES ('counter1:6328086371769135258', '1', <now+86399>469);
INSERT INTO redlock_notes VALUES ('e6aa1e57d90b6b3e3312ca2482bdc9d3', E'holder1\n<now-2>264\n4938\nvm\npython3\n', <now+538>269);
INSERT INTO redlock_notes VALUES ('eb3021612b6cad267e5b7655eb95bf4e', E'holder1\n<now-1>479\n0\nvm/127.0.0.1:34498\n\n', <now+539>480);
INSERT INTO redlock_notes VALUES ('eb4947f46d762b5c3b4fa4ecac9ffe78', E'holder1\n<now-2>888\n4938\nvm\npython3\nholder 1', <now+538>891);
INSERT INTO redlock_notes VALUES ('fbf8ff7db4338194c1f56b3d52da63c3', E'holder1\n<now-1>321\n0\nvm/127.0.0.1:34498\n\n\n017265646c6f636b3a68323a6d65313a32', <now+605>333);
INSERT INTO redlock_notes VALUES ('fe8eb8a6b12c924926ca6a7b75bbbc8d', E'holder1\n<now-2>616\n4938\nvm\npython3\nholder 1', <now+538>624);
INSERT INTO redlock_notes VALUES ('index1052001a42b1c06c42555f4d73e2db7168a08', '01a42b1c06c42555f4d73e2db7168a0800000000000000000000000000000000000000036c6f636b3a6f6e652d686f7572', <now+3635>803);
INSERT INTO redlock_notes VALUES ('index108714b760ec1b14df9a101d605fcaa615f67', '4b760ec1b14df9a101d605fcaa615f6700000000000000000000000000000000000000036c6f636b3a6e6f2d657870697279', <now+3155695199>454);
INSERT INTO redlock_notes VALUES ('long1:01a42b1c06c42555f4d73e2db7168a08', '6c6f636b3a6f6e652d686f7572', <now+605>409);
INSERT INTO redlock_notes VALUES ('long1:4b760ec1b14df9a101d605fcaa615f67', '6c6f636b3a6e6f2d657870697279', <now+605>462);
INSERT INTO redlock_notes VALUES ('running', '1', <now+2399>452);
INSERT INTO redlock_notes VALUES ('value1:01a42b1c06c42555f4d73e2db7168a08', '<hex:000000000000000000000000000000<now+599>3560000000000000000000000000000000000000003s 3036416 36416 <now-1>355 1 664875699223396356%0Ame>', <now+4241>775);
INSERT INTO redlock_notes VALUES ('value1:4b760ec1b14df9a101d605fcaa615f67', '<hex:000000000000000000000000000000<now+599>4190000000000000000000000000000000000000003s 9223372036854775807 0 <now-1>419 1 664875699223396357%0Ame>', <now+3155695805>447);
INSERT INTO redlock_notes VALUES ('value1:953360d76358341e370369787c5a87cf', '<hex:000000000113024861961954660966<now+545>1280000000001130248619619546609660000000004n 0 5507 <now-1>620 1 664875699223396358%0A>', <now+605>623);
INSERT INTO redlock_notes VALUES ('value1:a4aed8f3eaac566092ae593181427171', '<hex:000000000000000000000000000000<now+544>8550000000000000000000000000000000000000001s 0 5507 <now-1>337 1 664875699223396355%0A%01redlock%3Az2%3Ame1%3A7>', <now+605>351);
INSERT INTO redlock_notes VALUES ('value1:bcd1723804d4bcafdb3939a3b945957f', '<hex:000000000000000000000000000000<now+544>8110000000000000000000000000000000000000001s 0 5507 <now-1>292 1 664875699223396353%0Ame>', <now+605>307);
INSERT INTO redlock_notes VALUES ('value1:fbf8ff7db4338194c1f56b3d52da63c3', '<hex:000000000000000000000000000000<now+544>8350000000000000000000000000000000000000001s 0 5507 <now-1>321 1 664875699223396354%0A%01redlock%3Ah2%3Ame1%3A2>', <now+605>331);
