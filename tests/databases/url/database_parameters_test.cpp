// Reads the URLs and connection strings of databases as other client libraries write them.
#include "databases/url/database_parameters.h"

#include <gtest/gtest.h>

#include <chrono>
#include <cstdlib>
#include <string>
#include <utility>
#include <vector>

#include "redlock/node_url.h"
#include "redlock/options.h"
#include "tests/support/mentions.h"
#include "tests/support/substrings.h"

namespace redlock {
namespace {

using redlock::test::Facts;
using redlock::test::mentions;

// What the driver gets, or the error.
std::string for_driver(const std::string& text) {
  const auto url = parse_node_url(text);
  if (!url) return url.error();
  const auto read = options::read_parameters(*url);
  if (!read) return read.error();
  EXPECT_EQ(url->tls, read->needs_tls) << text;
  std::string all;
  for (const auto& [name, value] : read->for_driver) all.append(name).append("=").append(value).append(" ");
  return all;
}

TEST(DatabaseParameters, EachRequestForTlsIsFollowed) {
  for (const char* parameter :
       {"sslMode=VERIFY_IDENTITY", "SslMode=Required", "ssl=required", "ssl_mode=VerifyCA", "ssl=1",
        "useSSL=true", "requireSSL=true&useSSL=false", "tls=skip-verify", "verifyServerCertificate=true"})
    EXPECT_EQ(for_driver(std::string("mysql://h/d?") + parameter), "ssl-mode=REQUIRED ") << parameter;
  const std::pair<const char*, const char*> cases[] = {
      {"mysql://h/d?sslca=/ca&ssl-mode=DISABLED", "ssl-ca=/ca ssl-mode=REQUIRED "},
      {"mysql://h/d?ssl-mode=PREFERRED", "ssl-mode=PREFERRED "},
      {"mysql://h/d?useSSL=false&allowPublicKeyRetrieval=true", ""},
      {"postgresql://h/d?ssl=true", "sslmode=verify-full "},
      {"postgresql://h/d?ssl=true&sslmode=require", "sslmode=require "},
      {"postgresql://h/d?SslMode=VerifyFull", "sslmode=verify-full "},
      {"postgresql://h/d?sslmode=disable", "sslmode=disable "},
      {"postgresql://h/d?sslrootcert=/ca", "sslrootcert=/ca sslmode=require "},
      {"postgresql://h/d?currentSchema=shop&ApplicationName=a", "search_path=shop application_name=a "}};
  for (const auto& [text, right] : cases) EXPECT_EQ(for_driver(text), right) << text;
}

TEST(DatabaseParameters, ThoseOfFrameworksAreUnderstood) {
  for (const char* query : {"supa=base-pooler.x", "prepared_statements=false&advisory_locks=false",
                            "statement_cache_size=0", "pool_max_conns=10"})
    EXPECT_EQ(for_driver(std::string("postgres://h/d?") + query), "") << query;
  for (const std::string minute : {"60", "60s", "1m", "60000", "60000ms"})
    EXPECT_EQ(options::read_parameters(*parse_node_url("tcp(h)/d?timeout=" + minute))->connect_timeout,
              std::chrono::minutes(1))
        << minute;
  EXPECT_EQ(parse_node_url(R"(user='' password='it\'s a \\' dbname=d)")->password, R"(it's a \)");
}

TEST(DatabaseParameters, WhatIsNotUnderstoodIsAnErrorOfTheOptions) {
  const std::pair<const char*, Facts> cases[] = {
      {"mysql://h/d?ssl-mode=REQIRED", {"'ssl-mode'", "DISABLED", "VERIFY_IDENTITY"}},
      {"mysql://h/d?ssl=%7B%22secret%22%7D", {"'ssl'", "DISABLED", "VERIFY_IDENTITY"}},
      {"mysql://h/d?ssl-mode=", {"'ssl-mode'", "DISABLED", "VERIFY_IDENTITY"}},
      {"mysql://h/d?ssl-cipher=secret", {"'ssl-cipher'", "not recognized"}},
      {"mysql://h/d?ssl-ca=a&ssl_ca=b", {"'ssl_ca'", "twice"}},
      {"mysql://h/d?allowPublicKeyRetrieval=false", {"public key"}},
      {"mysql://h/d?redlock_only_looks=1", {"not recognized"}},
      {"postgresql://h/d?sslmode=verify", {"'sslmode'", "disable", "verify-full"}},
      {"postgresql://h/d?channel_binding=yes", {"'channel_binding'", "disable", "prefer", "require"}},
      {"postgresql://h/d?sslrootcert=/nowhere/ca.pem", {"sslrootcert", "/nowhere/ca.pem"}},
      {"postgresql://h/d?sslfactory=secret", {"not recognized"}},
      {"postgresql://h/d?connect_timeout=soon", {"'connect_timeout'", "seconds", "3600"}},
      {"postgresql://h/d?target_session_attrs=standby", {"'target_session_attrs'", "read-write", "standby"}},
      {"postgresql://a,b/d?target_session_attrs=primary&lock=session", {"hosts", "lock=session"}},
      {"postgresql://a,b/d?target_session_attrs=primary&port=1", {"hosts", "host:port"}},
      {"mysql://a,b/d?target_session_attrs=primary", {"comma", "host", "primary"}},
      {"Host=h;Database=d;User ID=u;Password=secret", {"postgresql:", "mysql:"}},
      {"Host=h;Port=5432;Password=secret", {"Host=db;Database=shop"}},
      {"Host=h;Database=d;Password=sec;ret", {"Key=value", "quote", "';'"}},
      {"Host=h;Database=d;Password='secret", {"closing quote"}},
      {"Host=h;Database=d;Password=secret;Pwd=secret", {"'pwd'", "not recognized"}},
      {"mysql:Server=h;Database=d;Integrated Security=true", {"not recognized"}},
      {"Server=h;Database=d;Integrated Security=true", {"SQL Server"}},
      {"Server=h;Database=d;User Id=sa;Password=secret;Encrypt=True", {"SQL Server"}},
      {"Server=h;Port=1433;Database=d;Driver={ODBC Driver 18 for SQL Server}", {"SQL Server"}},
      {"Server=tcp:h;Database=d", {"SQL Server"}},
      {"Server=h;Database=d;Search Path=s;Integrated Security=true", {"'integratedsecurity'"}},
      {"Server=h,1433;Database=d", {"SQL Server"}},
      {"Server=.\\SQLEXPRESS;Database=d", {"SQL Server"}},
      {"Data Source=h;Initial Catalog=d", {"SQL Server"}},
      {"jdbc:sqlserver://h:1433;databaseName=d;password=secret", {"SQL Server"}},
      {"mssql+pyodbc://u:secret@h/d", {"SQL Server"}},
      {"host=h password=secret", {"missing", "database name"}},
      {"host=h dbname=d password='secret", {"closing quote"}},
      {"host=h dbname=d password=my secret", {"single quotes"}},
      {"host=h dbname= password=secret", {"no value", "''"}},
      {"host=a dbname=d host=b dbname=d", {"duplicate keyword"}},
      {"host=a,b,c port=1,2 dbname=d", {"port", "per host"}},
      {"u:secret@tcp(h)", {"Go DSN", "tcp(db:3306)/shop"}},
      {"u:secret@tcp(a)/d,u:secret@tcp(b)/d", {"Go DSN", "mysql://"}},
      {"sqlite+aiosqlite:///app.db", {"absolute"}}};
  for (const auto& [text, why] : cases) {
    ClientOptions options;
    options.nodes = {text};
    const auto error = validate(options);
    ASSERT_TRUE(error) << text;
    EXPECT_TRUE(mentions(error->detail, why)) << text;
    EXPECT_THAT(error->detail, Not(HasSubstr("secret")));
  }
}

TEST(DatabaseParameters, FormsOfOtherLibrariesMeanTheSame) {
  const std::pair<const char*, const char*> cases[] = {
      {"jdbc:postgresql://h:1/d?user=u&password=p", "postgresql://u:p@h:1/d"},
      {"postgresql+psycopg2://u:p@h/d", "postgresql://u:p@h/d"},
      {"jdbc:mysql://h/d", "mariadb://h/d"},
      {"mysql+pymysql://h/d", "mariadb://h/d"},
      {"mysql://u@localhost/d?unix_socket=/s", "mysql://u@/d?socket=/s"},
      {"postgresql://h/d?currentSchema=a,public", "postgresql://h/d?currentSchema=a%2Cpublic"},
      {"sqlite+aiosqlite:////a.db", "sqlite:/a.db"},
      {"trilogy://h/d", "mysql://h/d"},
      {"postgis://h/d", "postgresql://h/d"},
      {"host=h port = 1\tuser=u password=a\\ b;c, dbname=d sslmode=require\n",
       "postgresql://u:a%20b%3Bc%2C@h:1/d?sslmode=require"},
      {"dbname=d port=1", "postgresql:///d?port=1"},
      {"dbname=d host=/run/pg", "postgresql:///d?host=/run/pg"},
      {"host=::1,b port=1,2 dbname=d target_session_attrs=primary",
       "postgresql://[::1]:1,b:2/d?target_session_attrs=primary"},
      {"u:p@/:(%@tcp(h:1)/d?charset=a,b", "mysql://u:p%40%2F%3A(%25@h:1/d?charset=a%2Cb"},
      {"u@unix(/run/s)/d", "mysql://u@/d?socket=/run/s"},
      {"tcp([::1])/d", "mysql://[::1]/d"},
      {"mysql://u:p%40@tcp(h)/d", "mysql://u:p%40@h/d"},
      {"jdbc:sqlite:/a.db", "sqlite:/a.db"},
      {"Host=h;Database=d;Username=u;Password=p", "postgresql://u:p@h/d"},
      {" host = h ; DATABASE=my shop;;Password=\"a;\"\"b, c@\" ;\r\n",
       "postgresql://:a%3B%22b%2C%20c%40@h/my%20shop"},
      {"Server=h;Database=d;User ID=u;Password=p;", "mysql://u:p@h/d"},
      {"User ID=u;Host=::1;Port=5432;Database=d", "postgresql://u@[::1]/d"},
      {"Host=h;Port=3306;Database=d;Uid=u;Pwd=p;lock=session", "mysql://u:p@h/d?lock=session"},
      {"mysql:Host=h;Port=1;Database=d", "mysql://h:1/d"},
      {"Server=h;Database=d;User Id=u;Search Path=s;Trust Server Certificate=true",
       "postgresql://u@h/d?searchpath=s&trustservercertificate=true"},
      {"Server=h;Database=d;User Id=sa;Timeout=5", "postgresql://sa@h/d?timeout=5"},
      {"Server=h;Database=d;User Id=sa;TrustServerCertificate=true",
       "mysql://sa@h/d?trustservercertificate=true"},
      {"Server=h;Port=1433;Database=d", "mysql://h:1433/d"},
      {"Server=tcp:3307;Database=d", "mysql://tcp:3307/d"},
      {"Password=p; Host=h; Database = dbname", "postgresql://:p@h/dbname"},
      {"password=a;b dbname = d host=h", "postgresql://:a%3Bb@h/d"},
      {"mysql:Server=h;Password=p@tcp(;Database=d", "mysql://:p%40tcp(@h/d"},
      {"mysql:a=b;c@tcp(h)/d", "mysql://mysql:a%3Db%3Bc@h/d"},
      {"Host=/run/pg;Database=d", "postgresql:///d?host=/run/pg"},
      {"Host=a,b:2;Port=1;Database=d;Target Session Attributes=primary",
       "postgresql://a:1,b:2/d?targetsessionattributes=primary"}};
  for (const auto& [text, same] : cases) {
    const auto url = parse_node_url(text);
    ASSERT_TRUE(url) << text << ": " << url.error();
    EXPECT_EQ(*url, *parse_node_url(same)) << text;
    for (const std::string& list : {std::string(text), '\'' + std::string(text) + '\''}) {
      const auto nodes = split_node_urls(list);
      ASSERT_EQ(nodes.size(), 1U) << list;
      EXPECT_EQ(parse_node_url(nodes.front()), url) << list;
    }
  }
}

TEST(DatabaseParameters, SeveralHostsAreOneNode) {
  const auto nodes = split_node_urls("jdbc:postgresql://a:1,b,[::1]:3/d?targetServerType=primary,redis://c");
  ASSERT_EQ(nodes.size(), 2U);
  const NodeUrl url = parse_node_url(nodes.front()).value();
  EXPECT_EQ(url.label(), "a:1,b:5432,[::1]:3/d");
  EXPECT_EQ(options::read_parameters(url)->further_hosts,
            (std::vector<NodeUrl::Endpoint>{{"b", 5432}, {"::1", 3}}));
}

TEST(DatabaseParameters, TimeoutsHaveTheUnitOfTheirLibrary) {
  const std::pair<const char*, int> cases[] = {{"postgresql://h/d?connect_timeout=5", 5000},
                                               {"jdbc:postgresql://h/d?connectTimeout=5", 5000},
                                               {"jdbc:mysql://h/d?connectTimeout=5&charset=utf8", 5},
                                               {"Server=h;Database=d;Connection Timeout=5", 5000}};
  for (const auto& [text, milliseconds] : cases)
    EXPECT_EQ(options::read_parameters(*parse_node_url(text))->connect_timeout.count(), milliseconds) << text;
}

TEST(DatabaseParameters, PgportIsTheDefaultOfPostgresql) {
  ::setenv("PGPORT", "5433", 1);
  EXPECT_EQ(parse_node_url("postgresql:///d")->port, 5433);
  EXPECT_EQ(parse_node_url("postgresql://h:1/d")->port, 1);
  EXPECT_EQ(parse_node_url("mysql://h/d")->port, 3306);
  ::setenv("PGPORT", "high", 1);
  EXPECT_THAT(for_driver("postgresql://h/d"), HasSubstr("PGPORT"));
  EXPECT_TRUE(parse_node_url("postgresql://h:1/d"));
  ::unsetenv("PGPORT");
}

TEST(DatabaseParameters, ACaAsksPostgresqlForTls) {
  ClientOptions options;
  options.tls.ca_file = "/etc/passwd";  // only its existence is checked here
  options.nodes = {"postgresql://h/d"};
  EXPECT_FALSE(validate(options));
  options.nodes = {"postgresql://h/d?sslmode=disable"};
  EXPECT_TRUE(validate(options));
}

}  // namespace
}  // namespace redlock
