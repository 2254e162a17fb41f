using static System.FormattableString;

namespace MgrPlatform.Interop.Tests.Preview;

/// <summary>Seeded commands that change placement. Many name something that does not exist, or are invalid for another reason.</summary>
/// <param name="hasWeightSets">Whether they change weight sets or the tree. With both, ceph-mon 16.2 fails an assertion.</param>
internal sealed class RandomCommands(int seed, bool hasWeightSets)
{
    public const int Osds = 18;

    private readonly Random _random = new(seed);

    private string Osd => $"osd.{_random.Next(Osds + 1)}";

    private string Host => $"h{_random.Next(8)}";

    private string Rack => $"r{_random.Next(4)}";

    private string Weight => Invariant($"{_random.Next(0, 17) / 4.0:0.0#}");

    private string Share => Invariant($"{_random.Next(0, 12) / 10.0:0.0}");

    private string Class => Pick("hdd", "ssd");

    private string Rule => Pick("replicated_rule", "a", "b", "coded");

    private string Pool => Pick("one", "two", "coded");

    private string Pg => $"{_random.Next(1, 4)}.{_random.Next(20):x}";

    public IEnumerable<string> Setup()
    {
        yield return "osd set noout";
        yield return "osd set-require-min-compat-client luminous";
        for (var osd = 0; osd < Osds; osd++)
        {
            var host = _random.Next(7);
            yield return $"osd new {Guid.NewGuid()}";

            // This clears the state "new". A host with only some new OSDs fails an assertion in ceph-mon 16.2.
            yield return $"osd reweight {osd} 1.0";
            yield return $"osd crush add osd.{osd} {_random.Next(1, 5)}.0 root=default rack=r{host % 3} host=h{host}";
            yield return $"osd crush set-device-class {Class} osd.{osd}";
        }

        yield return "osd erasure-code-profile set small k=2 m=1";
        yield return "osd pool create one 32 32 replicated --size 3";
        yield return "osd pool create two 24 24 replicated --size 2";
        yield return "osd pool create coded 16 16 erasure small";
    }

    public string Next() => _random.Next(4) > 0 ? Common() : hasWeightSets ? WeightSetChange() : TreeChange();

    private string TreeChange() => Pick(
        $"osd crush set {Osd} {Weight} root=default host={Host}",
        $"osd crush move {Host} root=default rack={Rack}",
        $"osd crush move {Osd} host={Host}",
        $"osd crush rm {Pick(Osd, Host)}",
        $"osd crush add-bucket {Host} host",
        $"osd crush rename-bucket {Host} {Host}");

    private string WeightSetChange() => Pick(
        $"osd crush weight-set {Pick("create-compat", "create-compat", "rm-compat", $"create {Pool} flat")}",
        $"osd crush weight-set {Pick("reweight-compat", $"reweight {Pool}")} {Osd} {Weight}");

    private string Common() => Pick(
        $"osd out {Osd}",
        $"osd in {Osd} {Osd}",
        $"osd reweight {Osd} {Share}",
        $"osd primary-affinity {Osd} {Share}",
        $"osd crush reweight {Osd} {Weight}",
        $"osd crush reweight-subtree {Host} {Weight}",
        $"osd crush rm-device-class {Osd}",
        $"osd crush set-device-class {Class} {Osd}",
        $"osd crush rule create-replicated {Rule} default {Pick("osd", "host", "rack")} {Pick(Class, "")}",
        $"osd crush rule rm {Rule}",
        $"osd crush tunables {Pick("hammer", "optimal")}",
        $"osd pg-upmap-items {Pg} {Osd} {Osd}",
        $"osd pg-upmap-items {Pg} {Osd} {Osd} {Osd} {Osd}",
        $"osd pg-upmap {Pg} {Osd} {Osd} {Osd}",
        $"osd rm-pg-upmap-items {Pg}",
        $"osd pool set {Pool} size {_random.Next(1, 6)}",
        $"osd pool set {Pool} min_size {_random.Next(0, 5)}",
        $"osd pool set {Pool} crush_rule {Rule}");

    private string Pick(params string[] choices) => choices[_random.Next(choices.Length)];
}
