using System.Text.RegularExpressions;

namespace MgrPlatform.Monitor.Tests.Seeded;

/// <summary>
/// Templates of commands that go to one service and use few names, so that they often conflict. <c>{a|b}</c> is a random choice.
/// The names are those of <see cref="PreparedCluster"/>.
/// </summary>
/// <param name="Rivals">Requests of other clients and of OSDs that conflict with the commands.</param>
internal sealed partial record Workload(string Name, string[] Commands, string[] Rivals)
{
    private const string Sure = "--yes-i-really-mean-it";
    private const string VerySure = "--yes-i-really-really-mean-it";
    private const string Osd = "{4|5|5|6}";
    private const string Pool = "{p|q|r}";
    private const string Pg = "1.{0|1}";
    private const string Bucket = "{x|x|y}";
    private const string Class = "{ssd|nvme}";
    private const string Client = "client.{x|y}";
    private const string Fs = "{f|f|g}";
    private const string Option = "{osd|osd.1} {osd_max_backfills|osd_max_scrubs}";
    private const string Address = "10.0.0.{1|2}:0/1";
    private const string RemovePool = "osd pool rm {p p|q q|r r} " + VerySure;
    private const string NewFs = "fs new " + Fs + " {p q|q r}";

    public static IReadOnlyList<Workload> All { get; } =
    [
        new(
            "osds",
            [
                "osd out " + Osd, "osd in " + Osd, "osd {down|down|stop} " + Osd, "osd rm " + Osd,
                "osd reweight " + Osd + " {0|0.5|1}", "osd primary-affinity " + Osd + " {0.5|1}",
                "osd {lost|destroy-actual|purge-actual|purge-new} " + Osd + " " + Sure,
                "osd create", "osd new 11111111-2222-3333-4444-55555555555{1|2}{| 5}", "osd setmaxosd {5|6|8}",
                "osd {set|unset} {noup|nodown|noin|noout}", "osd {set|unset}-group {noup|nodown|noin|noout} {osd.5|h2}",
            ],
            ["osd.{4|5|6} boot", "osd.5 boot", "osd.{4|5} {stop|full|alive}", "osd.0 report {4|5}"]),
        new("weights", ["osd {out|in} {4|5}", "osd reweight {4|5} {0|0.5|1}"], ["osd.5 boot", "osd.4 stop"]),
        new(
            "pools",
            [
                "osd pool create " + Pool + " 2", RemovePool, $"osd pool rename {Pool} {Pool}",
                "osd pool set " + Pool + " {size 2|size 3|min_size 1|min_size 3|nodelete true|nodelete false}",
                "osd pool set " + Pool + " {pg_num|pgp_num} {2|4|8}", "osd pool set-quota " + Pool + " max_objects {0|9}",
                "osd pool {mksnap|rmsnap} " + Pool + " {s|t}",
                "osd pool application {enable|disable} " + Pool + " {rbd|rgw} " + Sure,
            ],
            ["rados mkpool " + Pool, "rados {rmpool|mksnap} {1|2}", "rados rmsnap {1|2} {2|3}", NewFs]),
        new(
            "tiers",
            [
                "osd tier {add|add|rm|set-overlay} {p q|p q|p r|q r}", "osd tier rm-overlay p",
                "osd tier cache-mode {q|r} {writeback|readproxy|none}", "osd pool {mksnap|rmsnap} {p|q} s",
                "osd pool create " + Pool + " 2", RemovePool,
            ],
            ["rados {rmpool|mksnap} {1|2}", NewFs]),
        new(
            "buckets",
            [
                $"osd crush add-bucket {Bucket} host", "osd crush {rm|rm|unlink} " + Bucket, $"osd crush move {Bucket} root=default",
                "osd crush rename-bucket {x y|y x}", "osd {set|set|unset}-group noout " + Bucket,
                "osd crush {set|create-or-move} osd.5 1 host={x|h2}", "osd crush {rm osd.5|reweight osd.5 2}",
            ],
            ["osd.5 boot"]),
        new(
            "classes",
            [
                "osd crush set-device-class " + Class + " {4|5}", "osd crush rm-device-class {4|5}",
                "osd crush class {create|rm} " + Class, "osd crush class rename {ssd nvme|nvme ssd}",
                "osd {set|set|unset}-group noout " + Class, "osd crush rule {create-replicated c default osd ssd|rm c}",
            ],
            [$"osd purge-actual 5 {Sure}"]),
        new(
            "rules",
            [
                "osd crush rule create-simple {c|d} default osd", "osd crush rule {rm c|rm d|rm r|rename c d|create-erasure c e}",
                "osd erasure-code-profile {set e k=2 m=1|set e k=2 m=2|rm e}", "osd pool set " + Pool + " crush_rule {c|d|any}",
                "osd pool create r 2 2 {erasure e|replicated c}", $"osd pool rm r r {VerySure}",
                "osd crush weight-set {create r flat|rm r|create-compat|rm-compat|reweight-compat osd.4 2}",
            ],
            ["rados mkpool r"]),
        new(
            "mappings",
            [
                "osd pg-upmap " + Pg + " {0|2} {4|5}", "osd pg-upmap-items " + Pg + " {0|1|2|3} {4|5}",
                "osd rm-pg-upmap{|-items} " + Pg,
                "osd {out|in|in|down} {4|5}", "osd {purge-actual 5 " + Sure + "|create}",
                "osd crush {rm osd.5|add osd.5 1 host=h2}", "osd pool set p size {2|2|3}",
            ],
            ["osd.{4|5} {boot|stop}", "rados rmpool 1"]),

        // Unusable temporary mappings are removed once per epoch, as in Ceph, so they are not batched with changes of placement.
        new("temporary", ["osd pg-temp " + Pg + "{| 0 4| 4 5}", "osd primary-temp " + Pg + " {0|4|5}"], ["rados rmpool 1"]),
        new(
            "upmaps",
            [
                "osd pg-upmap " + Pg + " 2 5", "osd {out|in} 5", "osd crush {rm osd.5|add osd.5 1 host=h2}",
                "osd {purge-actual 5 " + Sure + "|create}",
            ],
            ["osd.5 boot"]),
        new(
            "settings",
            [
                "osd blocklist add " + Address + " {36000|72000}", "osd blocklist rm " + Address, "osd blocklist clear",
                "osd blocklist range {add|rm} 10.1.0.0/16", "osd {pause|unpause}", "osd set-{full|nearfull}-ratio {0.8|0.9}",
            ],
            []),
        new(
            "filesystems",
            [
                NewFs, "fs {rm|reset} " + Fs + " " + Sure, "fs {fail|set-default} " + Fs, "fs {add|rm}_data_pool " + Fs + " r",
                "fs set " + Fs + " {max_mds 1|max_mds 2|joinable true|down true|down false|allow_standby_replay true}",
                "fs required_client_features " + Fs + " {add|rm} reply_encoding", "mds fail {a|b|f:0}",
            ],
            ["osd pool create r 2", RemovePool, "osd pool mksnap q s", "fs authorize f client.x / rw"]),
        new(
            "keys",
            [
                "auth {add|get-or-create|caps} " + Client + " mon allow~{r|rw}{| osd allow~r}", "auth rm " + Client,
                "auth {add|rm} osd.5", "auth get-or-create-key " + Client,
            ],
            [$"osd purge-actual 5 {Sure}"]),
        new("options", ["config set " + Option + " {2|3}", "config rm " + Option], []),
        new("values", ["config-key set {k|l|daemon-private/osd.5/k} {1|2}", "config-key rm {k|l}"], [$"osd purge-actual 5 {Sure}"]),
        new("managers", ["mgr module enable {iostat|nfs} --force", "mgr module disable {iostat|nfs}", "mgr fail{| a| b}"], []),
        new("mutes", ["health mute {OSD_DOWN|MON_DOWN} --sticky", "health unmute{| OSD_DOWN| MON_DOWN}"], []),
        new("monitors", ["mon set-weight a {0|1|2}", "mon set_location a rack={x|y}"], []),
    ];

    public static string Generate(IReadOnlyList<string> templates, Random random) =>
        Choice().Replace(templates[random.Next(templates.Count)], match =>
        {
            var choices = match.Groups[1].Value.Split('|');
            return choices[random.Next(choices.Length)];
        });

    [GeneratedRegex(@"\{(.*?)\}")]
    private static partial Regex Choice();
}
