using MgrPlatform.Commands;
using MgrPlatform.Commands.Caps;
using MgrPlatform.Monitor.Caps;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Caps;

public sealed class RestrictedArgumentTests
{
    [Theory]
    [InlineData("config-key get", "key regex \"a/[[:alnum:]]+\"", "key", "\"a/B2\"", true)]
    [InlineData("config-key get", "key regex \"a/[[:alnum:]]+\"", "key", "\"a/B-2\"", false)]
    [InlineData("config-key get", "key regex \"[[:digit:][:upper:]_]+\"", "key", "\"A_1\"", true)]
    [InlineData("config-key get", "key regex \"[][:punct:]]\"", "key", "\"^\"", true)]
    [InlineData("config-key get", "key regex \"[^[:digit:]]\"", "key", "\"1\"", false)]
    [InlineData("config-key get", "key regex \"a/[[:alnum:]]+\"", "key", "\"a/a]\"", false)]
    [InlineData("config-key get", "key regex \"a[^[:space:]].*\"", "key", "\"a ], allow *\"", false)]
    [InlineData("config-key get", "key regex \"[[:nosuch:]]\"", "key", "\"n\"", false)]
    [InlineData("config-key get", "key regex \"[a\"", "key", "\"a\"", false)]
    [InlineData("config-key get", "key regex \"a)|(b\"", "key", "\"a/secret\"", false)]
    [InlineData("config-key get", "key regex \"a)(b\"", "key", "\"ab\"", false)]
    [InlineData("config-key get", "key regex \"(a)|(b)\"", "key", "\"b\"", true)]
    [InlineData("config-key get", "key regex \"a.*\"", "key", "\"a\\nb\"", true)]
    [InlineData("config-key get", "key regex \"[^\\]+\"", "key", "\"a b\"", true)]
    [InlineData("config-key get", "key regex \"[^\\/]+/[[:digit:]]\"", "key", "\"a/1\"", true)]
    [InlineData("osd crush reweight", "weight=1", "weight", "1.0", true)]
    [InlineData("osd crush reweight", "weight=0.5", "weight", "0.50", true)]
    [InlineData("osd crush reweight", "weight=1", "weight", "1.5", false)]
    [InlineData("health mute", "sticky=1", "sticky", "true", true)]
    [InlineData("health mute", "sticky=0", "sticky", "false", true)]
    [InlineData("health mute", "sticky=0", "sticky", "true", false)]
    [InlineData("config-key get", "key=1", "key", "\"1.0\"", false)]
    [InlineData("config-key get", "key=1", "key", "true", false)]
    public void A_restriction_matches_as_in_ceph_mon(string prefix, string restriction, string name, string json, bool isAllowed) =>
        Assert.Equal(isAllowed, Allows(prefix, restriction, name, json));

    [Theory]
    [InlineData("config-key get", "key regex \"a\\d\"", "key", "\"a1\"")]
    [InlineData("config-key get", "key regex \"[\\w]+\"", "key", "\"a1\"")]
    [InlineData("osd crush reweight", "weight=1.0", "weight", "1.0")]
    [InlineData("health mute", "sticky=true", "sticky", "true")]
    public void A_key_of_release_0_8_keeps_its_grants(string prefix, string restriction, string name, string json) =>
        Assert.True(Allows(prefix, restriction, name, json));

    [Theory]
    [InlineData("\"pool=rbd\"", true)]
    [InlineData("\"pool=rbd, allow *\"", false)]
    public void A_key_of_release_0_8_keeps_its_restriction(string json, bool isAllowed) =>
        Assert.Equal(isAllowed, Allows("config-key get", "key regex \"pool=[^\\s]+\"", "key", json));

    private static bool Allows(string prefix, string restriction, string name, string json)
    {
        var command = CommandCatalog.Monitor.Table.Find(prefix)!.Declaration;
        var arguments = CommandArguments.Parse($$"""{"prefix": "{{prefix}}", "{{name}}": {{json}}}""").ToTexts(command);
        var request = new CapRequest(new EntityName(EntityType.Client, "x"), command.Service, prefix, CapPermissions.Read, null)
        {
            Arguments = arguments, CephSpellings = CephSpelling.Of(command, arguments),
        };
        return MonitorCaps.Parse($"allow command \"{prefix}\" with {restriction}").Allow(request);
    }
}
