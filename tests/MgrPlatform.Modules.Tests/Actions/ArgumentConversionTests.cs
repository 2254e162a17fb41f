using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Actions;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Tests.Services;

namespace MgrPlatform.Modules.Tests.Actions;

public sealed class ArgumentConversionTests : IAsyncDisposable
{
    private readonly FakeHost _host = new();
    private readonly ModuleAgent _sender;

    public ArgumentConversionTests()
    {
        _sender = _host.Add("sender", new PluginCapabilities { Commands = ["*"] });
        _host.Backend.Reply = static (_, command) => CommandResult.Success(command.ToJsonString().Replace('"', '\''));
    }

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory]
    [InlineData("mon.", "osd reweight", "'id':0,'weight':1", "'id':0,'weight':1.0")]
    [InlineData("mon.", "osd reweight", "'id':'osd.3','weight':'0'", "'id':3,'weight':0.0")]
    [InlineData("mon.", "osd out", "'ids':[0,'1']", "'ids':['0','1']")]
    [InlineData("mon.", "osd out", "'ids':7,'format':'json'", "'ids':['7'],'format':'json'")]
    [InlineData("mon.", "config set", "'value':true,'force':'true'", "'value':'true','force':true")]
    [InlineData("mon.", "osd pool create", "'pg_num':32.0,'size':'3','rule':null", "'pg_num':32,'size':3")]
    [InlineData("mon.", "osd primary-temp", "'id':-1", "'id':-1")]
    [InlineData("mon.", "mgr module enable", "'force':true", "'force':'--force'")]
    [InlineData("mon.", "mgr module enable", "'module':'a','force':false", "'module':'a'")]
    [InlineData("mon.", "fs subvolume resize", "'new_size':1024", "'new_size':'1024'")]
    [InlineData("mon.", "a later command", "'weight':1", "'weight':1")]
    [InlineData("mgr.", "osd ok-to-stop", "'ids':[0]", "'ids':['0']")]
    [InlineData("mon.a", "config set", "'val':5", "'val':['5']")]
    [InlineData("osd.0", "dump_osd_network", "'value':'0'", "'value':0")]
    [InlineData("mds.a", "session ls", "'filters':'id=1'", "'filters':['id=1']")]
    public async Task Arguments_get_the_types_of_the_targets_signature(string target, string prefix, string given, string sent)
    {
        var reply = await SendAsync(target, prefix, given);

        Assert.Equal($"{{'prefix':'{prefix}',{sent}}}", (string?)reply["stdout"]);
    }

    [Theory]
    [InlineData("osd reweight", "weight", "'heavy'", "a number")]
    [InlineData("osd reweight", "id", "0.5", "an OSD's number or name")]
    [InlineData("osd pool create", "pg_num", "1e40", "a whole number")]
    [InlineData("osd pool create", "pool", "['a']", "text")]
    [InlineData("osd lost", "yes_i_really_mean_it", "'never'", "true or false")]
    [InlineData("osd out", "ids", "[0,null]", "a list in which each element is text")]
    [InlineData("pg map", "pgid", "1.10", "text")]
    [InlineData("osd dump", "extra", "{}", "text, a number, true, false or a list of these")]
    public async Task An_argument_that_cannot_be_converted_fails_in_both_modes(string prefix, string name, string value, string type)
    {
        var acting = await SendAsync("mon.", prefix, $"'{name}':{value}");
        await _host.Get<ModuleModes>().ObserveAsync(_sender.Plugin!, TestContext.Current.CancellationToken);
        var observed = await SendAsync("mon.", prefix, $"'{name}':{value}");

        Assert.Equal((-22, $"the argument '{name}' of '{prefix}' must be {type}"), ((int)acting["retval"]!, (string?)acting["stderr"]));
        Assert.Equal(acting.ToJsonString(), observed.ToJsonString());
        Assert.Empty(_host.Backend.Sent);
    }

    [Theory]
    [InlineData("osd reweight", "weight")]
    [InlineData("auth caps", "caps")]
    [InlineData("osd pool rename", "destpool")]
    [InlineData("config-key set", "val")]
    [InlineData("osd out", "ids")]
    public async Task A_command_with_null_for_a_required_argument_is_not_sent(string prefix, string name)
    {
        var reply = await SendAsync("mon.", prefix, $"'key':'a','{name}':null");

        Assert.Equal((-22, $"the argument '{name}' of '{prefix}' must not be null"), ((int)reply["retval"]!, (string?)reply["stderr"]));
        Assert.Empty(_host.Backend.Sent);
    }

    private Task<JsonNode> SendAsync(string target, string prefix, string arguments)
    {
        var parts = target.Split('.');
        var call = $$"""{'target': '{{parts[0]}}', 'id': '{{parts[1]}}', 'cmd': {'prefix': '{{prefix}}', {{arguments}} } }""";
        return _host.CallAsync(_sender, "send_command", call.Replace('\'', '"'));
    }
}
