// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job/translate.h"

#include <catch2/catch.hpp>

#include "core/container/options.h"
#include "core/features/compose/decisions/folder_uploads.h"
#include "core/features/compose/decisions/platform.h"
#include "core/features/compose/job/schedule.h"
#include "core/features/compose/job/stopping.h"
#include "core/features/compose/job/update.h"
#include "core/features/compose/job/volume_removal.h"
#include "core/features/compose/job/volume_transfer.h"
#include "core/features/compose/read/read.h"
#include "core/model/job/resources/csi.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/volume/seeding.h"

using namespace core;
using Catch::Contains;

namespace {

using Texts = std::vector<std::string>;

// A project in /shop. Its service `web` begins in line 2, and has an image.
struct Shop : compose::Files {
  std::map<std::string, std::string> files;
  compose::Facts facts;

  Entry entry(const std::string& path) const override {
    return files.contains(path) ? Entry::file : path == "/shop" ? Entry::directory : Entry::absent;
  }
  Result<std::string> read(const std::string& path) const override {
    if (!files.contains(path)) return Error{Errc::not_found, "no such file"};
    return files.at(path);
  }
  Result<compose::Translation> attempt(const std::string& yaml) {
    files["/shop/compose.yaml"] = "services:\n  web:\n    image: nginx\n    " + yaml + "\n";
    TRY(const auto project, compose::read_project({.working_directory = "/shop"}, *this));
    for (const auto& path : compose::local_paths(project))
      if (files.contains(path)) facts.paths.emplace(path, model::attached_value(files[path]));
    return compose::translate(project, facts);
  }
  compose::Translation made(const std::string& yaml) {
    auto out = attempt(yaml);
    if (!out.ok()) FAIL(out.error().detail);
    return std::move(*out);
  }
  model::TaskGroup web(const std::string& yaml) { return *made(yaml).job.group("web"); }
  std::string refusal(const std::string& yaml) {
    const auto out = attempt(yaml);
    return out.ok() ? "accepted" : out.error().detail;
  }
  void add_node(std::map<std::string, std::string> attributes) {
    attributes["network.cluster"] = "true";
    if (!facts.nodes) facts.nodes.emplace();
    facts.nodes->push_back({.name = "one", .attributes = std::move(attributes)});
  }
};

container::Options options_in(const model::TaskGroup& group) {
  return container::read_options(container::config_text(group.tasks.at(0)), true).value();
}

}  // namespace

TEST_CASE("a database that is mounted as a single writable file gets a warning", "[compose][job]") {
  Shop shop;
  shop.files["/shop/app.db"] = "rows";
  CHECK_THAT(to_json(shop.made("volumes: [./app.db:/app.db]").warnings), Contains("write-ahead log"));
  CHECK_THAT(to_json(shop.made("volumes: [./app.db:/app.db:ro]").warnings), !Contains("write-ahead log"));
}

TEST_CASE("a service has no limit but its own", "[compose][job]") {
  CHECK(options_in(Shop().web("")).memory_hard_limit_mb == -1);
  const auto limited = Shop().web("deploy: {resources: {limits: {memory: 32m, cpus: 0.5}}}");
  CHECK(options_in(limited).memory_hard_limit_mb == 32);
  CHECK(options_in(limited).cpu_quota_us == 50000);
  CHECK(limited.tasks[0].resources->memory_mb == 32);
}

TEST_CASE("values from files of variables are not in the job's text", "[compose][job]") {
  Shop shop;
  shop.files = {{"/shop/.env", "PASSWORD=hunter2\n"}, {"/shop/web.env", "TOKEN=t0ken\n"}};
  const auto made = shop.made(R"(env_file: web.env
    environment: {URL: "redis://:${PASSWORD}@cache", PLAIN: "yes"}
    command: serve --password ${PASSWORD})");
  CHECK_THAT(made.text + to_json(made.job), !Contains("hunter2") && !Contains("t0ken"));
  CHECK(made.attachments.at("web/URL") == model::attached_value("redis://:hunter2@cache"));
  CHECK(made.attachments.at("web/TOKEN") == model::attached_value("t0ken"));
  CHECK(options_in(made.job.groups[0]).args == Texts{"serve", "--password", "${secret.web-command-2.value}"});
  CHECK(made.job.groups[0].tasks[0].env == std::map<std::string, std::string>{{"PLAIN", "yes"}});
}

TEST_CASE("any text survives the job file", "[compose][job]") {
  const auto env =
      Shop().web(R"(environment: {A: "$${HOME} $$$${1} %{x} %%{y} \"\\ \n\t", for: ""})").tasks[0].env;
  CHECK(env.at("A") == "${char.dollar}{HOME} $${1} %{x} %%{y} \"\\ \n\t");
  CHECK(env.at("for").empty());
}

TEST_CASE("restart policies and conditions", "[compose][job]") {
  const auto job = Shop()
                       .made(R"(restart: always
    depends_on: {db: {condition: service_healthy}, migrate: {condition: service_completed_successfully}}
  db: {image: postgres, restart: "on-failure:3", healthcheck: {test: pg_isready, interval: 2s, retries: 5}}
  migrate: {image: tool})")
                       .job;
  CHECK(job.group("web")->depends_on == Texts{"db:healthy", "migrate:complete"});
  CHECK_FALSE(job.group("web")->tasks[0].may_complete);
  CHECK(job.group("db")->tasks[0].restart_policy->attempts == 3);
  CHECK(job.group("migrate")->tasks[0].restart_policy->attempts == 0);
  CHECK(job.group("migrate")->reschedule_policy->unlimited == false);
  const auto& check = job.group("db")->tasks[0].services.at(0).checks.at(0);
  CHECK(check.args == Texts{"-c", "pg_isready"});
  CHECK(check.start_period == 10s);
}

TEST_CASE("only a check that others wait for has Docker's times", "[compose][job]") {
  const auto meta = [](const std::string& check, const std::string& waiter) {
    return Shop()
        .web("healthcheck: {" + check + "}\n  app: {image: app, " + waiter + "}")
        .tasks[0]
        .services.at(0)
        .meta;
  };
  const std::string waits = "depends_on: {web: {condition: service_healthy}}";
  CHECK(meta("test: ping, interval: 2s, start_period: 9s", waits).at("compose_start_period") == "9s");
  CHECK(meta("test: ping, start_interval: 2s", "depends_on: [web]").empty());
  CHECK(meta("test: ping, start_interval: 2s", waits).at("compose_start_interval") == "2s");
  CHECK(meta("interval: 7s", waits).at("compose_interval") == "7s");
  CHECK(meta("test: ping", "profiles: [tools], " + waits).at("compose_start_period") == "0s");
}

TEST_CASE("the times of an awaited check restart none of the services that wait", "[compose][job]") {
  const auto waiter = [](const std::string& condition) {
    return Shop()
        .web("depends_on: {db: {restart: true, condition: " + condition +
             "}}\n  db: {image: db, healthcheck: {test: ping}}")
        .tasks[0]
        .meta.at("compose_dependencies");
  };
  CHECK(waiter("service_healthy") == waiter("service_started"));
}

TEST_CASE("ports are published as written, and networks become segments", "[compose][job]") {
  const auto network = Shop()
                           .web(R"(ports: ["127.0.0.1:8080:80", "5000-5009:6000-6009/udp", "443"]
    container_name: front
    networks: [back]
networks: {back: {internal: true}})")
                           .networks.at(0);
  REQUIRE(network.reserved_ports.size() == 2);
  CHECK(network.reserved_ports[0].host_ip == "127.0.0.1");
  CHECK(model::host_ports_text(network.reserved_ports[1]) == "5000-5009/udp");
  CHECK(network.dynamic_ports.at(0).publish);
  CHECK(network.segments ==
        std::vector<model::Segment>{{"shop_back", true, true, {"front", "web", "web.shop_back"}}});
}

TEST_CASE("a mount becomes a volume, an upload or a path of the node", "[compose][job]") {
  Shop shop;
  shop.files["/shop/site.conf"] = "listen 80";
  const auto made =
      shop.made(R"(volumes: ["db:/db", "./data:/data", "./data/a:/a", "./site.conf:/c:ro", "/srv:/srv"]
volumes: {db: {}})");
  const auto& group = made.job.groups[0];
  const auto& mounts = group.tasks[0].volume_mounts;
  REQUIRE(mounts.size() == 3);
  CHECK((mounts[0].volume == "shop_db" && mounts[0].populate));
  CHECK((mounts[1].volume == "shop_dir_data" && !mounts[1].populate));
  CHECK((mounts[2].volume == "shop_dir_data" && mounts[2].subpath == "a"));
  CHECK(made.attachments.at("./site.conf") == model::attached_value("listen 80"));
  CHECK(group.volumes.at("shop_web.node").create->pinned);
  CHECK(options_in(group).spec.mounts.at(0).source == "/srv");
}

TEST_CASE("a folder that has a volume keeps it when it gets files", "[compose][job]") {
  Shop shop;
  shop.facts.paths.emplace("/shop/data", model::Attachment{{.folder = true}, {.path = "new"}});
  CHECK(shop.web("volumes: [./data:/data:ro]").volumes.empty());
  shop.facts.volumes = std::set<std::string>{"shop_dir_data"};
  CHECK(shop.web("volumes: [./data:/data:ro]").volumes.contains("shop_dir_data"));
}

TEST_CASE("what cannot work is refused with its line and a way out", "[compose][job]") {
  Shop shop;
  shop.add_node({{"driver.docker", "1"}, {"driver.docker.engine", "builtin"}});
  shop.facts.volumes.emplace();
  const auto [yaml, way_out] = GENERATE(table<std::string, std::string>({
      {"volumes: [/var/run/docker.sock:/var/run/docker.sock]", "nomad ingress enable"},
      {"volumes: [/srv:/srv]", "volumes { enabled = true }"},
      {"privileged: true", "allow_privileged"},
      {"cap_add: [NET_ADMIN]", "allow_caps"},
      {"blkio_config: {device_read_bps: [{path: /dev/sda, rate: 1m}]}", "remove this"},
      {"network_mode: container:other", "one project"},
      {"deploy: {placement: {constraints: [node.labels.disk == ssd]}}", "nomad node meta apply"},
      {"x-ingress: {hots: shop.example.com}", "the keys are host"},
  }));
  CHECK_THAT(shop.refusal(yaml), Contains("compose.yaml:4: services.web.") && Contains(way_out));
}

TEST_CASE("a cluster with only Podman gets that driver", "[compose][job]") {
  Shop shop;
  shop.add_node({{"driver.podman", "1"}, {"driver.podman.volumes.enabled", "true"}});
  const auto group = shop.web("volumes: [/srv:/srv]");
  CHECK(group.tasks[0].driver == "podman");
  CHECK(group.constraints.at(0).ltarget == "${attr.driver.podman.volumes.enabled}");
}

TEST_CASE("a node that cannot run containers says what it lacks", "[compose][job]") {
  Shop shop;
  shop.add_node({});
  shop.facts.nodes->back().oci_health = "this node needs the Debian package runc";
  CHECK_THAT(shop.refusal("init: true"), Contains("says: this node needs the Debian package runc"));
}

TEST_CASE("a redirect needs no port of its own", "[compose][job]") {
  const auto web =
      Shop().web("x-ingress: [{host: www.a.test, redirect: a.test}, {host: a.test, port: 8000}]");
  REQUIRE(web.tasks[0].services.size() == 1);
  CHECK(web.tasks[0].services[0].port_label == "8000");
}

TEST_CASE("labels and x-ingress reach the ingress", "[compose][job]") {
  const auto blocks = Shop().web("x-ingress: {host: Shop.example.com, port: 8000}").tasks[0].services.at(0);
  CHECK((blocks.port_label == "8000" && blocks.ingress.at(0).host == "shop.example.com"));
  const auto tags = Shop()
                        .web(R"yaml(expose: [3000]
    labels: [traefik.enable=true, "traefik.http.routers.a.rule=Host(`a.example.com`)"])yaml")
                        .tasks[0]
                        .services.at(0);
  CHECK((tags.port_label == "3000" && tags.tags.size() == 2));
}

TEST_CASE("a value that a command splits or unquotes is not in the job's text", "[compose][job]") {
  Shop shop;
  shop.files = {{"/shop/.env", "ARGS='--requirepass hunter2'\nPW='open\\sesame'\n"}};
  const auto made = shop.made("command: redis-server ${ARGS} --masterauth ${PW}");
  CHECK_THAT(made.text, Contains("redis-server") && !Contains("hunter2") && !Contains("sesame"));
}

TEST_CASE("a value in a command of x-backup is an attachment of the service that runs it", "[compose][job]") {
  Shop shop;
  shop.files = {{"/shop/.env", "PW=hunter2\n"}};
  const std::string backup =
      R"(x-backup: {to: /b, command: "dump -p${PW}", restore_command: [load, "-p${PW}"]})";
  const auto yaml = GENERATE_COPY("volumes: [data:/d, data:/e]\nvolumes:\n  data: {" + backup + "}",
                                  "volumes: [{type: bind, source: ./data, target: /d, " + backup + "}]");
  shop.facts.paths.emplace("/shop/data", model::Attachment{{.folder = true}});
  const auto made = shop.made(yaml);
  CHECK_THAT(made.text + to_json(made.job), !Contains("hunter2"));
  const auto& group = *made.job.group("web");
  REQUIRE(group.tasks.at(0).attachments.size() == 2);
  const auto resolved = [&](Texts words) {
    for (const auto& use : group.tasks.at(0).attachments)
      std::ranges::replace(words, "${secret." + use.name + ".value}",
                           made.attachments.at(use.name).at(0).data);
    return words;
  };
  const auto& policy = *group.volumes.begin()->second.create->backup;
  CHECK(resolved(policy.command) == Texts{"/bin/sh", "-c", "dump -phunter2"});
  CHECK(resolved(policy.restore_command) == Texts{"load", "-phunter2"});
  shop.add_node({{"driver.docker", "1"}, {model::kLevelAttribute, "6"}});
  CHECK_THAT(shop.refusal(yaml), Contains("upgrade the nodes"));
}

TEST_CASE("services that share a disk of the engine stay together", "[compose][job]") {
  const std::string two =
      "volumes: [data:/d]\n  job:\n    image: nginx\n    volumes: [data:/d]\nvolumes:\n  data: ";
  CHECK(Shop().web(two + "{driver_opts: {type: ext4, device: /dev/sdb}}").volumes.contains("shop_job.node"));
  CHECK(Shop().web(two + "{driver_opts: {type: nfs, device: ':/d'}}").volumes.empty());
  const auto backup = two + "{x-backup: {to: 's3://b/p', command: dump, restore_command: load";
  CHECK_THAT(Shop().refusal(backup + "}}"), Contains("add `task`"));
  CHECK_THAT(Shop().refusal(backup + ", task: db}}"), Contains("names no service"));
  CHECK(Shop().refusal(backup + ", task: job}}") == "accepted");
}

TEST_CASE("a service stays the same when another that shares its path is inactive", "[compose][job]") {
  const std::string both = "volumes: [/srv/a:/a]\n  job:\n    image: nginx\n    volumes: [/srv/a:/a]";
  CHECK(to_json(Shop().web(both).volumes) == to_json(Shop().web(both + "\n    profiles: [other]").volumes));
}

TEST_CASE("x-standby becomes the standby block of its volume, or is refused", "[compose][job]") {
  const std::string volume = "volumes: [data:/d]\nvolumes:\n  data:\n    x-standby: ";
  CHECK((Shop().web(volume + "{every: 3s, failover: true}").volumes.at("shop_data").create->standby ==
         model::StandbyPolicy{.every = 3s, .failover = true}));
  CHECK_THAT(Shop().refusal(volume), Contains("must be a map"));
  CHECK_THAT(Shop().refusal(volume + "{every: 10}"), Contains("must be a duration"));
  CHECK_THAT(Shop().refusal(volume + "{failover: maybe}"), Contains("true or false"));
  CHECK_THAT(Shop().refusal(volume + "{fail_over: true}"), Contains("is not one of"));
  CHECK_THAT(Shop().refusal("x-standby: {}"), Contains("x-standby"));
}

TEST_CASE("a misspelled extension of ours is refused, and others' are left alone", "[compose][job]") {
  CHECK_THAT(Shop().refusal("x-ingres: shop.example.com"), Contains("did you mean x-ingress?"));
  CHECK_THAT(Shop().refusal("volumes: [data:/d]\nvolumes:\n  data: {x-backups: {to: /b}}"),
             Contains("x-backup?"));
  CHECK(Shop().refusal("x-casaos: {index: /}") == "accepted");
}

TEST_CASE("down -v deletes only the named and anonymous volumes of active services", "[compose][job]") {
  Shop shop;
  shop.files["/shop/.env"] = "COMPOSE_PROFILES=live\n";
  const auto job = shop.made(R"(volumes: [./photos:/photos, /srv/a:/a, /cache/, own:/own, both:/both]
  db: {image: db, profiles: [live], volumes: [rows:/rows, both:/both, /tmp]}
volumes: {own: {name: custom}, both: {}, rows: {}, unused: {}})")
                       .job;
  shop.files.erase("/shop/.env");
  const auto files =
      compose::read_project({.working_directory = "/shop", .all_resources = true}, shop).value();
  std::set<std::string> volumes{"shop_unused", "shop_web_cache[1]"};
  for (const auto& group : job.groups)
    for (const auto& [label, volume] : group.volumes) volumes.insert(volume.source);
  const auto deleted = [&](const compose::VolumeRemoval& removal) {
    std::string out;
    for (const auto& name : volumes)
      if (removal.why_kept(name).empty()) out += name + " ";
    return out + (removal.keeps_job() ? "" : "job");
  };
  CHECK(deleted({"shop", &files, &job, {}}) == "custom shop_web_cache shop_web_cache[1] ");
  CHECK(deleted({"shop", &files, nullptr, {}}) == "custom shop_both shop_web_cache shop_web_cache[1] job");
  CHECK(deleted({"shop", &files, &job, {"db"}}) == "shop_both shop_db_tmp shop_rows job");
  auto edited = files;
  edited.inactive.children.clear();
  CHECK(deleted({"shop", &edited, &job, {}}) == "custom shop_web_cache shop_web_cache[1] ");
  CHECK(deleted({"shop", &edited, &job, {}, true}) ==
        "custom shop_both shop_web_cache shop_web_cache[1] job");
  CHECK(deleted({"shop", nullptr, &job, {}}) ==
        "custom shop_both shop_db_tmp shop_rows shop_unused shop_web_cache shop_web_cache[1] job");
}

TEST_CASE("a volume does not go to another service while its writer runs on", "[compose][job]") {
  const auto job = [](const std::string& services) {
    return Shop().made("\n" + services + "\nvolumes: {rows: {}}").job;
  };
  const std::string db = "  db: {image: db, volumes: [rows:/rows]}\n",
                    pg = "  pg: {image: db, volumes: [rows:/rows]}\n";
  CHECK(compose::check_volume_transfers(job(db), job(pg)).ok());
  CHECK(compose::check_volume_transfers(job(db), job(db + pg)).ok());
  CHECK_FALSE(
      compose::check_volume_transfers(job("  db: {image: db, volumes: [/srv:/rows]}"),
                                      job("  pg: {image: db, volumes: [/srv:/rows]}\n  db: {image: pool}"))
          .ok());
  const auto with_pool = job(pg + "  db: {image: pool, depends_on: [pg]}");
  CHECK(compose::check_volume_transfers(job(db + pg), with_pool).ok());
  CHECK_THAT(compose::check_volume_transfers(job(db), with_pool).error().detail,
             Contains("'nomad compose down db'"));
}

TEST_CASE("a renamed folder does not leave its data behind unannounced", "[compose][job]") {
  const auto warnings = [](const std::string& before, const std::string& after) {
    const auto job = [](const std::string& mount) {
      return Shop().made("\n  db: {image: db, volumes: [" + mount + "]}\nvolumes: {rows: {}}").job;
    };
    return compose::left_folder_warnings(job(before), job(after));
  };
  CHECK_THAT(warnings("./data:/rows", "./var:/rows").at(0),
             Contains("db:/rows changes from the volume shop_dir_data to shop_dir_var"));
  CHECK(warnings("./data:/rows", "rows:/rows").size() == 1);
  CHECK(warnings("./data:/rows", "./data:/rows").empty());
  CHECK(warnings("./data:/rows", "./data:/other").empty());
}

TEST_CASE("a renamed service does not leave the node that has its files", "[compose][job]") {
  Shop shop;
  for (int i = 0; i < 2; ++i)
    shop.add_node({{"driver.docker", "1"}, {"driver.docker.volumes.enabled", "true"}});
  shop.facts.volumes = std::set<std::string>{"shop_site.node"};
  CHECK_THAT(shop.refusal("volumes: [/srv/a:/a]"), Contains("on the node of the volume shop_site.node"));
  CHECK(shop.refusal("volumes: [/srv/a:/a]\n  site: {image: nginx}") == "accepted");
  shop.facts.volumes->insert("shop_web.node");
  CHECK(shop.refusal("volumes: [/srv/a:/a]") == "accepted");
}

TEST_CASE("the only instance of a routed service stays until its replacement listens", "[compose][job]") {
  const auto routed = [](const std::string& more) {
    return Shop().web("x-ingress: {host: shop.example.com, port: 80}\n    " + more);
  };
  CHECK(routed("").update->canary == 1);
  CHECK(routed("").tasks[0].services.at(0).checks.at(0).on_update != model::OnUpdate::ignore);
  for (const char* obstacle : {"ports: ['8080:80']", "volumes: [/data]", "volumes: ['/srv:/data']",
                               "deploy: {update_config: {order: stop-first}}"})
    CHECK(routed(obstacle).update->canary == 0);
  CHECK(Shop().web("").update->canary == 0);
}

TEST_CASE("an update changes only its services, and keeps orphans if it is told to", "[compose][job]") {
  const auto with = [](const std::string& database) {
    return Shop().made("depends_on: [" + database + "]\n  " + database +
                       ": {image: pg, volumes: [rows:/data]}\nvolumes: {rows: }");
  };
  const auto registered = with("db").job;
  auto alone = Shop().made("command: other");
  REQUIRE(compose::merge_update(registered, {.services = {}, .remove_orphans = false}, alone).ok());
  CHECK(to_json(alone.job) == to_json(registered));
  CHECK(alone.text.empty());

  auto renamed = with("pg");
  const auto beside =
      compose::merge_update(registered, {.services = {"pg"}, .remove_orphans = false}, renamed);
  CHECK_THAT(beside.error().detail, Contains("nomad compose down db"));
  renamed = with("pg");
  REQUIRE(compose::merge_update(registered, {{"pg"}}, renamed).ok());
  CHECK(renamed.job.group("db") == nullptr);
  CHECK(renamed.job.group("web")->depends_on.empty());
}

TEST_CASE("a default node shows its time zone, and takes :z", "[compose][job]") {
  Shop shop;
  shop.add_node({{"driver.docker", "1"}});
  CHECK(shop.web("volumes: [/etc/localtime:/etc/localtime:ro, rows:/data:z]\nvolumes: {rows: }")
            .volumes.size() == 1);
  CHECK_THAT(shop.refusal("volumes: [/etc/localtime:/etc/localtime]"), Contains("is a path of the node"));
}

TEST_CASE("a writable folder seeds a volume, which the mounts above and below it show", "[compose][job]") {
  Shop shop;
  const model::Attachment files{{.folder = true}, {.path = "data", .folder = true}, {.path = "file"}};
  for (const char* path : {"/shop/site", "/shop/site/data", "/shop/site/data/sub"})
    shop.facts.paths.emplace(path, files);
  const auto task = shop.web(
                            "volumes: [./site:/site:ro, ./site/data/sub:/sub:ro]\n  app: {image: app, "
                            "profiles: [off], volumes: [./site/data:/data]}")
                        .tasks[0];
  Texts seeded;
  for (const auto& use : task.attachments)
    if (const auto* mount = seeded_mount(task, use))
      seeded.push_back(mount->destination + " " + mount->subpath);
  REQUIRE(seeded == Texts{"/sub sub", "/site/data "});
  CHECK(task.volume_mounts[0].volume == task.volume_mounts[1].volume);
  CHECK(task.volume_mounts[1].read_only);
}

TEST_CASE("x-data holds for a mount and for the mounts inside it", "[compose][job]") {
  Shop shop;
  for (const char* path : {"/shop/site", "/shop/site/data"})
    shop.facts.paths.emplace(path, model::Attachment{{.folder = true}, {.path = "file"}});
  const std::string mount = "{type: bind, source: ./site/data, target: /data, x-data: ";
  const auto folders = shop.made("volumes: [./site:/site, " + mount + "true}]").folders;
  CHECK(folders.at("./site").declared == std::map<std::string, bool>{{"data", true}});
  CHECK(folders.at("./site/data").declared == std::map<std::string, bool>{{"", true}});
  CHECK(folders.at("./site/data").root == "/shop/site");
  const auto job = shop.made("volumes: [./site:/site:ro, ./site/data:/site/data]").job;
  CHECK(compose::covered_folders(job, "./site") == std::set<std::string>{"data"});
  CHECK_THAT(shop.refusal("volumes: [" + mount + "maybe}]"), Contains("x-data: must be true or false"));
  CHECK_THAT(to_json(shop.made("volumes: [" + mount + "true, read_only: true}]").warnings),
             Contains("no effect"));
}

TEST_CASE("the first instance keeps its own volumes through edits of the file", "[compose][job]") {
  Shop shop;
  shop.facts.images.known["web"] = {"nginx", "sha256:12", "", {"data/", "/run"}};
  shop.facts.volumes = std::set<std::string>{"shop_web.image_data[0]"};
  for (const std::string more :
       {"", "scale: 3", "volumes: [/data]", "\n  other: {image: x, volumes_from: [web]}"}) {
    const auto web = shop.web("tmpfs: /run\n    " + more);
    REQUIRE(web.volumes.size() == 1);
    CHECK(volume_source_of(web.volumes.begin()->second, "shop.web[0]") == "shop_web.image_data[0]");
    CHECK(options_in(web).image == "nginx@sha256:12");
  }
  CHECK(shop.web("x-image-volumes: false").volumes.empty());
}

TEST_CASE("an anonymous volume is not the named one that has its name", "[compose][job]") {
  Shop shop;
  shop.facts.volumes.emplace();
  CHECK(shop.web("volumes: [/data, web_data:/other]\nvolumes: {web_data: }").volumes.size() == 2);
}

TEST_CASE("a stopped service starts again with its count", "[compose][job]") {
  auto job = Shop().made(GENERATE("scale: 3", "deploy: {mode: global}")).job;
  canonicalize(job, "global");
  auto next = job;
  REQUIRE(compose::stop_groups({job}, {"web"}, next).ok());
  canonicalize(next, "global");
  CHECK((next.groups[0].count == 0 && !next.groups[0].every_node));
  compose::start_groups({next}, {"web"}, next);
  CHECK(to_json(next) == to_json(job));
}

TEST_CASE("a warning appears once for all services", "[compose][job]") {
  const auto warnings = Shop().made("domainname: a\n  db: {image: db, domainname: b}").warnings;
  REQUIRE(warnings.size() == 1);
  CHECK_THAT(warnings[0], Contains("and 1 more"));
}

TEST_CASE("the mount of a parent shows the volume of an earlier mount", "[compose][job]") {
  Shop shop;
  const auto name = shop.web("volumes: [./my-data/db:/db]").volumes.begin()->first;
  shop.facts.volumes = std::set{name};
  const auto mount = shop.web("volumes: [./my-data:/all]").tasks[0].volume_mounts.at(1);
  CHECK((mount.volume == name && mount.destination == "/all/db"));
}

TEST_CASE("a refusal ends with the one command that makes a node suit the project", "[compose][job]") {
  Shop shop;
  shop.add_node({{"driver.docker", "1"}});
  shop.add_node({{"driver.docker", "1"}, {"driver.docker.allows", "cap:NET_ADMIN"}});
  shop.facts.nodes->back().name = "two";
  const std::string needs = "cap_add: [net_admin]\n    pid: host\n    ";
  CHECK_THAT(shop.refusal(needs + "\n  worker: {image: pg, volumes: [/srv:/srv], pid: host}"),
             Catch::EndsWith("\"two\", run there as root:\n  nomad node allow pid:host volumes"));
  CHECK_THAT(shop.refusal(needs + "deploy: {placement: {constraints: [node.hostname == one]}}"),
             Catch::EndsWith("\"one\", run there as root:\n  nomad node allow cap:NET_ADMIN pid:host"));
  CHECK_THAT(shop.refusal("cap_add: ['x; reboot']"), Contains("allow_caps") && !Contains("nomad node allow"));
}

TEST_CASE("45 services with 100 shared variables fit the limits", "[compose][job]") {
  Shop shop;
  std::string variables, services;
  for (int i = 0; i < 100; ++i) {
    const auto name = "SHARED_SETTING_OF_THE_SHOP_" + std::to_string(i);
    shop.files["/shop/.env"] += name + "=" + std::string(60, 'x') + "\n";
    variables += name + ": '${" + name + "}', ";
  }
  const bool anchored = GENERATE(false, true);
  const std::string use = anchored ? "environment: *all" : "env_file: .env";
  for (int i = 1; i < 45; ++i)
    services += "\n  consumer-of-events-" + std::to_string(i) + ": {image: nginx, " + use + "}";
  const auto made = shop.made((anchored ? "environment: &all {" + variables + "}" : use) + services);
  CHECK(made.attachments.size() == 4500);
  CHECK(model::check_attachments(made.job, made.attachments).ok());
}

TEST_CASE("the time zone takes :z, and its long form", "[compose][job]") {
  Shop shop;
  shop.add_node({{"driver.docker", "1"}});
  const auto mounts =
      options_in(
          shop.web("volumes: ['/etc/localtime:/etc/localtime:ro,z', {type: bind, source: /etc/timezone, "
                   "target: /etc/timezone, read_only: true}]"))
          .spec.mounts;
  REQUIRE(mounts.size() == 2);
  for (const auto& mount : mounts) CHECK(mount.options == Texts{"ro"});
}

TEST_CASE("an image is built for a platform that a node with containers has", "[compose][job]") {
  Shop shop;
  shop.add_node({{"cpu.arch", "amd64"}});
  shop.add_node({{"cpu.arch", "arm64"}, {"driver.docker", "1"}});
  shop.add_node({{"cpu.arch", "riscv64"}, {"driver.podman", "1"}});
  const auto platform = [&](const std::string& yaml, const std::string& own) {
    shop.files["/shop/compose.yaml"] = "services: {web: {" + yaml + "}}";
    const auto project = compose::read_project({.working_directory = "/shop"}, shop).value();
    return build_platform(project.root["services"]["web"], *shop.facts.nodes, own);
  };
  CHECK(platform("build: .", "amd64") == "linux/arm64");
  CHECK(platform("build: .", "riscv64").empty());
  CHECK(platform("build: ., platform: linux/s390x", "amd64") == "linux/s390x");
  const std::string listed = "build: {context: ., platforms: [linux/amd64, linux/arm64/v8, linux/riscv64]}";
  CHECK(platform(listed, "amd64") == "linux/arm64/v8");
  CHECK(platform(listed, "riscv64") == "linux/riscv64");
}

TEST_CASE("a scheduled service is a periodic job, and does not run in the project's", "[compose][job]") {
  Shop shop;
  const std::string yaml =
      "x-schedule: {cron: 0 3 * * *, time_zone: Europe/Paris}\n    volumes: [rows:/data]\nvolumes: {rows: }";
  shop.facts.images.known["web"] = {
      .name = "nginx", .digest = "sha256:" + std::string(64, 'a'), .volumes = {"/cache"}};
  auto project = shop.made(yaml).job;
  CHECK(project.group("web")->count == 0);
  CHECK(compose::scheduled_services(project) == std::set<std::string>{"web"});

  shop.facts.one_off = {.service = "web", .job_id = "shop.run.web"};
  CHECK(!shop.made(yaml).job.periodic);
  shop.facts.one_off = {
      .service = "web", .job_id = compose::schedule_job_id("shop", "web"), .scheduled = true};
  const auto job = shop.made(yaml).job;
  REQUIRE(job.periodic);
  CHECK(job.periodic->prohibit_overlap);
  CHECK(job.periodic->spec + " " + job.periodic->time_zone == "0 3 * * * Europe/Paris");
  CHECK(to_json(job.groups.at(0).volumes) == to_json(project.groups.at(0).volumes));
  CHECK_THAT(to_json(job.groups.at(0).tasks.at(0).config), Contains("nginx@sha256:"));

  const Texts ids{"shop.schedule.web", "shop.schedule.web/periodic-1", "shop.schedule.old/periodic-1",
                  "shop.run.x"};
  CHECK(compose::stale_schedules("shop", ids, &project) == std::set<std::string>{"old"});
  project.stop = true;
  CHECK(compose::stale_schedules("shop", ids, &project) == std::set<std::string>{"old", "web"});
}

TEST_CASE("a schedule that cannot work is refused with its line", "[compose][job]") {
  const auto [yaml, begin, cause] = GENERATE(table<std::string, std::string, std::string>({
      {"x-schedule: 0 25 * * *", "4: services.web.x-schedule", "hour"},
      {"x-schedule: 0 0 31 2 *", "4: services.web.x-schedule", "matches no day"},
      {"x-schedule: ''", "2: services.web", "must be an expression"},
      {"x-schedule: [0 3 * * *]", "4: services.web.x-schedule", "must be an expression"},
      {"x-schedule: {cron: '@daily', time_zone: Mars}", "4: services.web.x-schedule.time_zone",
       "no time zone"},
      {"x-schedule: {cron: '@daily', timezone: UTC}", "4: services.web.x-schedule.timezone", "the keys are"},
      {"x-shedule: '@daily'", "4: services.web.x-shedule", "did you mean x-schedule"},
      {"x-schedule: '@daily'\n    scale: 2", "4: services.web.x-schedule", "one container"},
      {"x-schedule: '@daily'\n  db: {image: pg, depends_on: [web]}", "5: services.db.depends_on.web",
       "no service can depend"},
  }));
  CHECK_THAT(Shop().refusal(yaml), Contains("compose.yaml:" + begin + ": ") && Contains(cause));
}
