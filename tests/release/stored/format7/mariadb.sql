-- {"kind": "counter", "name": "counter", "fence": <now-2>363952, "has_floor": true}
-- {"kind": "lock", "name": "held", "token": "c3b20524e45a74d9025f8a2917b49ef6", "fence": <now-2>591906, "holder": {"note": "the note", "value": "the value"}}
-- {"kind": "detached", "name": "detached", "token": "5b060ec51660ba8fb9325588de333d3f"}
-- {"kind": "shares", "name": "readers", "options": ["--shared"], "tokens": ["862ab670d7550e43b39a9d9e76aa62e9", "6e16b600c81558369427c3c75d134829"]}
-- {"kind": "shares", "name": "permits", "options": ["--permits", "2"], "tokens": ["dfb4b5216059f9212bc9675d9366f176", "3347dcd6df3151491c96239b38c969b5"]}
-- {"kind": "adopted", "name": "adopted", "token": "40eedb82cb579c5b687d395060b7efcc"}
-- {"kind": "agent_lease", "name": "leased", "token": "fe6fed3c803a6c1938d01963335842d3"}
-- {"kind": "string", "name": "string"}
-- {"kind": "hash", "name": "hash"}
-- {"kind": "sorted_set", "name": "sorted_set"}
-- {"kind": "long", "name": "one-hour", "expires": true}
-- {"kind": "long", "name": "no-expiry", "expires": false}
-- {"kind": "incr", "name": "incr", "fence": <now-1>708761, "has_marker": true}
-- {"kind": "ticket", "name": "resumed", "token": "a2c63fffc563d900ba944fdbf3cb0ae9", "ticket": "0.a2c63fffc563d900ba944fdbf3cb0ae9.7648690fe1825efd"}
-- {"kind": "string", "name": "noted"}
CREATE TABLE `redlock_locks` ( `name` varbinary(2100) NOT NULL, `version` bigint(20) NOT NULL, `owner` varchar(200) DEFAULT NULL, `expires` bigint(20) NOT NULL, `fence` bigint(20) NOT NULL, `more` mediumtext DEFAULT NULL, `used` bigint(20) NOT NULL, PRIMARY KEY (`name`) ) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin ROW_FORMAT=DYNAMIC;
INSERT INTO redlock_locks VALUES ('lock:adopted', <now-1>325271, '40eedb82cb579c5b687d395060b7efcc', <now+539>430, 0, NULL, <now-1>441);
INSERT INTO redlock_locks VALUES ('lock:counter', <now-2>380064, NULL, 0, <now-2>363952, NULL, <now-2>492);
INSERT INTO redlock_locks VALUES ('lock:detached', <now-2>696168, '5b060ec51660ba8fb9325588de333d3f', <now+538>696, 0, NULL, <now-2>696);
INSERT INTO redlock_locks VALUES ('lock:hash', <now-1>568043, 'e43074c946a975b538301056dc53c343', <now+545>087, 0, NULL, <now-1>573);
INSERT INTO redlock_locks VALUES ('lock:held', <now-2>599701, 'c3b20524e45a74d9025f8a2917b49ef6', <now+538>599, <now-2>591906, NULL, <now-2>599);
INSERT INTO redlock_locks VALUES ('lock:incr', <now-1>709147, NULL, 0, <now-1>708761, NULL, <now-1>718);
INSERT INTO redlock_locks VALUES ('lock:leased', <now-1>520912, 'fe6fed3c803a6c1938d01963335842d3', <now+539>520, 0, NULL, <now-1>520);
INSERT INTO redlock_locks VALUES ('lock:no-expiry', <now-1>661061, 'd103b22edd94ba49e841802a077b1bf5', <now+3155695199>676, 0, NULL, <now-1>677);
INSERT INTO redlock_locks VALUES ('lock:noted', <now-1>877261, '36d6d78e334eab6a6ac64f5cdb9a541d', <now+545>415, 0, NULL, <now-1>909);
INSERT INTO redlock_locks VALUES ('lock:one-hour', <now-1>606420, '26dc7bda0ca1bc0317153d5494fa085d', <now+3636>021, 0, NULL, <now-1>630);
INSERT INTO redlock_locks VALUES ('lock:permits', <now-1>059619, NULL, <now+539>181, 0, '1\npermit 1 dfb4b5216059f9212bc9675d9366f176 <now+539>058\npermit 2 3347dcd6df3151491c96239b38c969b5 <now+539>181\n', <now-1>182);
INSERT INTO redlock_locks VALUES ('lock:readers', <now-2>816137, NULL, <now+538>917, 0, '1\nreader 862ab670d7550e43b39a9d9e76aa62e9 <now+538>815\nreader 6e16b600c81558369427c3c75d134829 <now+538>917\n', <now-2>919);
INSERT INTO redlock_locks VALUES ('lock:resumed', <now-1>724509, 'a2c63fffc563d900ba944fdbf3cb0ae9', <now+539>724, 0, NULL, <now-1>724);
INSERT INTO redlock_locks VALUES ('lock:sorted_set', <now-1>590155, '97576435e87140fd3019deff4cce4b88', <now+545>098, 0, NULL, <now-1>592);
INSERT INTO redlock_locks VALUES ('lock:string', <now-1>536271, 'a3c1c8c6b9fd540e17a32934e33e517d', <now+545>047, 0, NULL, <now-1>542);
INSERT INTO redlock_locks VALUES ('redlock:adoption:16274834984646334275', <now-1>423821, 'f8a88efb0327c1d228ce6051daa1e58b', <now+1145>435, 0, NULL, <now-1>433);
INSERT INTO redlock_locks VALUES ('redlock:guard', 2, 'b1db01b4-0c4c-11f2-b254-02fc00000001', 0, <created>, '1 <server> cbf29ce48422232584222325cbf29ce4 1 600000 default', 0);
INSERT INTO redlock_locks VALUES ('redlock:note:26dc7bda0ca1bc0317153d5494fa085d', 2, NULL, <now+4242>031, 0, 'holder1\n<now-1>604\n0\nvm/127.0.0.1:37250\n\n\n6d65', <now-1>636);
INSERT INTO redlock_locks VALUES ('redlock:note:3347dcd6df3151491c96239b38c969b5', 2, NULL, <now+539>196, 0, 'holder1\n<now-1>184\n7621\nvm\npython3\nholder 1', <now-1>196);
INSERT INTO redlock_locks VALUES ('redlock:note:36d6d78e334eab6a6ac64f5cdb9a541d', 2, NULL, <now+1079>881, 0, 'holder1\n<now-1>880\n7621\nvm\npython3\n\n6d65', <now-1>917);
INSERT INTO redlock_locks VALUES ('redlock:note:40eedb82cb579c5b687d395060b7efcc', 2, NULL, <now+539>344, 0, 'holder1\n<now-1>332\n7621\nvm\npython3\n', <now-1>344);
INSERT INTO redlock_locks VALUES ('redlock:note:5b060ec51660ba8fb9325588de333d3f', 2, NULL, <now+538>708, 0, 'holder1\n<now-2>704\n7621\nvm\npython3\n', <now-2>708);
INSERT INTO redlock_locks VALUES ('redlock:note:6e16b600c81558369427c3c75d134829', 2, NULL, <now+538>944, 0, 'holder1\n<now-2>928\n7621\nvm\npython3\nholder 1', <now-2>944);
INSERT INTO redlock_locks VALUES ('redlock:note:862ab670d7550e43b39a9d9e76aa62e9', 2, NULL, <now+538>827, 0, 'holder1\n<now-2>824\n7621\nvm\npython3\nholder 0', <now-2>827);
INSERT INTO redlock_locks VALUES ('redlock:note:97576435e87140fd3019deff4cce4b88', 1, NULL, <now+605>597, 0, 'holder1\n<now-1>588\n0\nvm/127.0.0.1:37250\n\n\n017265646c6f636b3a7a323a6d65313a37', <now-1>595);
INSERT INTO redlock_locks VALUES ('redlock:note:a2c63fffc563d900ba944fdbf3cb0ae9', 1, NULL, <now+539>788, 0, 'holder1\n<now-1>788\n0\nvm/127.0.0.1:37250\n\n', <now-1>788);
INSERT INTO redlock_locks VALUES ('redlock:note:a3c1c8c6b9fd540e17a32934e33e517d', 1, NULL, <now+605>554, 0, 'holder1\n<now-1>528\n0\nvm/127.0.0.1:37250\n\n\n6d65', <now-1>552);
INSERT INTO redlock_locks VALUES ('redlock:note:c3b20524e45a74d9025f8a2917b49ef6', 1, NULL, <now+1078>609, 0, 'holder1\n<now-2>608\n7621\nvm\npython3\nthe note\n7468652076616c7565\n<now-2>591906', <now-2>609);
INSERT INTO redlock_locks VALUES ('redlock:note:counter1:6328086371769135258', 1, NULL, <now+86399>713, 0, 1, <now-1>713);
INSERT INTO redlock_locks VALUES ('redlock:note:d103b22edd94ba49e841802a077b1bf5', 2, NULL, <now+3155695805>690, 0, 'holder1\n<now-1>659\n0\nvm/127.0.0.1:37250\n\nhas no end\n6d65', <now-1>688);
INSERT INTO redlock_locks VALUES ('redlock:note:dfb4b5216059f9212bc9675d9366f176', 2, NULL, <now+539>073, 0, 'holder1\n<now-1>067\n7621\nvm\npython3\nholder 0', <now-1>073);
INSERT INTO redlock_locks VALUES ('redlock:note:e43074c946a975b538301056dc53c343', 1, NULL, <now+605>582, 0, 'holder1\n<now-1>566\n0\nvm/127.0.0.1:37250\n\n\n017265646c6f636b3a68323a6d65313a32', <now-1>580);
INSERT INTO redlock_locks VALUES ('redlock:note:fe6fed3c803a6c1938d01963335842d3', 1, NULL, <now+539>527, 0, 'holder1\n<now-1>524\n0\nvm/127.0.0.1:37250\n\n', <now-1>527);
INSERT INTO redlock_locks VALUES ('redlock:note:index1009326dc7bda0ca1bc0317153d5494fa085d', 1, NULL, <now+3636>037, 0, '26dc7bda0ca1bc0317153d5494fa085d00000000000000000000000000000000000000036c6f636b3a6f6e652d686f7572', <now-1>644);
INSERT INTO redlock_locks VALUES ('redlock:note:index11013d103b22edd94ba49e841802a077b1bf5', 1, NULL, <now+3155695199>696, 0, 'd103b22edd94ba49e841802a077b1bf500000000000000000000000000000000000000036c6f636b3a6e6f2d657870697279', <now-1>696);
INSERT INTO redlock_locks VALUES ('redlock:note:long1:26dc7bda0ca1bc0317153d5494fa085d', 2, NULL, <now+605>650, 0, '6c6f636b3a6f6e652d686f7572', <now-1>648);
INSERT INTO redlock_locks VALUES ('redlock:note:long1:d103b22edd94ba49e841802a077b1bf5', 2, NULL, <now+605>702, 0, '6c6f636b3a6e6f2d657870697279', <now-1>700);
INSERT INTO redlock_locks VALUES ('redlock:note:running', 2, NULL, <now+2399>692, 0, 1, <now-1>692);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:26dc7bda0ca1bc0317153d5494fa085d', <now-1>606420, NULL, <now+4242>025, 0, '<hex:000000000000000000000000000000<now+599>6050000000000000000000000000000000000000003s 3036416 36416 <now-1>604 1 14378376215704633348%0Ame>', <now-1>630);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:36d6d78e334eab6a6ac64f5cdb9a541d', <now-1>877261, NULL, <now+605>911, 0, '<hex:000000000134276400141324007863<now+545>4150000000001342764001413240078630000000004n 0 5507 <now-1>908 1 14378376215704633350%0A>', <now-1>909);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:97576435e87140fd3019deff4cce4b88', <now-1>590155, NULL, <now+605>594, 0, '<hex:000000000000000000000000000000<now+545>0980000000000000000000000000000000000000001s 0 5507 <now-1>588 1 14378376215704633347%0A%01redlock%3Az2%3Ame1%3A7>', <now-1>592);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:a3c1c8c6b9fd540e17a32934e33e517d', <now-1>536271, NULL, <now+605>544, 0, '<hex:000000000000000000000000000000<now+545>0470000000000000000000000000000000000000001s 0 5507 <now-1>528 1 14378376215704633345%0Ame>', <now-1>542);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:d103b22edd94ba49e841802a077b1bf5', <now-1>661061, NULL, <now+3155695805>679, 0, '<hex:000000000000000000000000000000<now+599>6600000000000000000000000000000000000000003s 9223372036854775807 0 <now-1>659 1 14378376215704633349%0Ame>', <now-1>677);
INSERT INTO redlock_locks VALUES ('redlock:note:value1:e43074c946a975b538301056dc53c343', <now-1>568043, NULL, <now+605>575, 0, '<hex:000000000000000000000000000000<now+545>0870000000000000000000000000000000000000001s 0 5515 <now-1>566 1 14378376215704633346%0A%01redlock%3Ah2%3Ame1%3A2>', <now-1>573);
