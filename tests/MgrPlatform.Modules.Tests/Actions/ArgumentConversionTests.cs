using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Features.Actions;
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
    [InlineData("mon.", "config set",
        "'who':'a','name':'b','value':true,'force':'true'", "'who':'a','name':'b','value':'true','force':true")]
    [InlineData("mon.", "osd pool create", "'pool':'a','pg_num':32.0,'size':'3','rule':null", "'pool':'a','pg_num':32,'size':3")]
    [InlineData("mon.", "osd primary-temp", "'pgid':'1.0','id':-1", "'pgid':'1.0','id':-1")]
    [InlineData("mon.", "mgr module enable", "'module':'a','force':true", "'module':'a','force':'--force'")]
    [InlineData("mon.", "mgr module enable", "'module':'a','force':false", "'module':'a'")]
    [InlineData("mon.", "fs subvolume resize",
        "'vol_name':'a','sub_name':'b','new_size':1024", "'vol_name':'a','sub_name':'b','new_size':'1024'")]
    [InlineData("mon.", "a later command", "'weight':1", "'weight':1")]
    [InlineData("mgr.", "osd ok-to-stop", "'ids':[0]", "'ids':['0']")]
    [InlineData("mon.a", "config set", "'var':'a','val':5", "'var':'a','val':['5']")]
    [InlineData("osd.0", "dump_osd_network", "'value':'0'", "'value':0")]
    [InlineData("osd.0", "bench", "'count':1,'size':null", "'count':1")]
    [InlineData("mon.", "log last", "'channel':'mine','level':''", "'channel':'mine','level':''")]
    [InlineData("mds.a", "session ls", "'filters':'id=1'", "'filters':['id=1']")]
    public async Task Arguments_get_the_types_of_the_targets_signature(string target, string prefix, string given, string sent)
    {
        var reply = await SendAsync(target, prefix, given);

        Assert.Equal($"{{'prefix':'{prefix}',{sent}}}", (string?)reply["stdout"]);
    }

    [Theory]
    [InlineData("mon.", "mgr fail", "'name':'y'", "name")]
    [InlineData("mon.", "health unmute", "'check':'OSD_DOWN'", "check")]
    [InlineData("mon.", "osd crush rm", "'name':'osd.1','parent':'a'", "parent")]
    [InlineData("mon.", "mgr fail", "'format':'json'", null)]
    [InlineData("mon.", "mgr fail", "'who':'y','later':1", null)]
    [InlineData("mon.", "osd out", "'ids':['1'],'later':1", null)]
    public async Task A_misspelled_argument_does_not_widen_a_command(string target, string prefix, string given, string? refused)
    {
        var reply = await SendAsync(target, prefix, given);

        Assert.Equal(refused is null ? 0 : -Errno.Invalid, (int)reply["retval"]!);
        Assert.StartsWith(refused is null ? "" : $"the argument '{refused}' of", (string?)reply["stderr"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("osd reweight", "weight", "'heavy'", "a number, 0 to 1")]
    [InlineData("osd reweight", "weight", "1.5", "a number, 0 to 1")]
    [InlineData("osd pool set-quota", "field", "'bytes'", "one of max_objects, max_bytes")]
    [InlineData("auth caps", "caps", "[]", "a list with at least one element")]
    [InlineData("fs new", "fs_name", "'a b'", "text with only the characters [A-Za-z0-9-_.]")]
    [InlineData("osd reweight", "id", "0.5", "an OSD's number or name")]
    [InlineData("osd pool create", "pg_num", "1e40", "a whole number, 0 or more")]
    [InlineData("osd pool create", "pool", "['a']", "text")]
    [InlineData("osd lost", "yes_i_really_mean_it", "'never'", "true or false")]
    [InlineData("osd out", "ids", "[0,null]", "a list in which each element is text")]
    [InlineData("pg map", "pgid", "1.10", "a PG ID as text, such as \"2.1f\"")]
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
    [InlineData("mgr fail", "who")]
    [InlineData("osd crush unlink", "ancestor")]
    public async Task A_command_with_null_for_a_required_argument_is_not_sent(string prefix, string name)
    {
        var reply = await SendAsync("mon.", prefix, $"'key':'a','{name}':null");

        Assert.Equal((-22, $"the argument '{name}' of '{prefix}' must not be null"), ((int)reply["retval"]!, (string?)reply["stderr"]));
        Assert.Empty(_host.Backend.Sent);
    }

    [Theory]
    [InlineData("mon.", "osd reweight", "'id':0,'wieght':1", "weight")]
    [InlineData("mon.", "osd crush set", "'id':0,'args':['host=a']", "weight")]
    [InlineData("mon.", "config rm", "'who':'mgr','key':'a'", "name")]
    [InlineData("mgr.", "fs subvolume rm", "'vol_name':'a'", "sub_name")]
    [InlineData("osd.0", "config set", "'var':'a'", "val")]
    public async Task A_command_without_a_required_argument_is_not_sent(string target, string prefix, string given, string name)
    {
        var reply = await SendAsync(target, prefix, given);

        Assert.Equal((-22, $"the argument '{name}' of '{prefix}' is missing"), ((int)reply["retval"]!, (string?)reply["stderr"]));
        Assert.Empty(_host.Backend.Sent);
    }

    [Theory]
    [InlineData("ceph osd reweight osd.3 1\n", "mon.", "'osd reweight','id':3,'weight':1.0")]
    [InlineData("-f json osd pool ls detail", "mon.", "'osd pool ls','detail':'detail','format':'json'")]
    [InlineData("osd pool rename 'a $b' \"c;d\"", "mon.", "'osd pool rename','srcpool':'a $b','destpool':'c;d'")]
    [InlineData("osd pool rename \"a\\$b\" c", "mon.", "'osd pool rename','srcpool':'a$b','destpool':'c'")]
    [InlineData("osd purge 3 --yes-i-really-mean-it", "mon.", "'osd purge','id':3,'yes_i_really_mean_it':true")]
    [InlineData("mgr module enable a --force", "mon.", "'mgr module enable','module':'a','force':'--force'")]
    [InlineData("sudo ceph osd out 1 # 2", "mon.", "'osd out','ids':['1']")]
    [InlineData("tell osd.3 pg 1.0 query", "osd.3", "'pg','pgid':'1.0','cmd':'query'")]
    [InlineData("ceph tell osd.3 compact", "osd.3", "'compact'")]
    public async Task A_line_is_sent_as_Cephs_CLI_would_send_it(string line, string target, string sent)
    {
        _host.Backend.Reply = static (to, command) => CommandResult.Success(command.ToJsonString(), $"{to.Type}.{to.Id}");

        var reply = await SendLineAsync(_sender, line);

        Assert.Equal((target, $"{{'prefix':{sent}}}"), ($"{reply["stderr"]}", $"{reply["stdout"]}".Replace('"', '\'')));
    }

    [Theory]
    [InlineData("ceph osd out 1; ceph osd out 2", "a shell would interpret ';'")]
    [InlineData("osd out 1\nosd out 2", "a shell would interpret a line break")]
    [InlineData("osd out {1..3}", "a shell would interpret '{'")]
    [InlineData("osd out \"$id\"", "a shell would interpret '$'")]
    [InlineData("osd out 1 # 2\nosd out 3", "a shell would interpret '#'")]
    [InlineData("ceph pg 1.0 query", "as 'tell osd.N pg 1.0 query'")]
    [InlineData("osd out '1", "no closing quote")]
    [InlineData("osd out 1 -c other.conf", "'-c' is an option of the CLI")]
    [InlineData("osd reweight 3 nan", "(argument 'weight')")]
    [InlineData("osd reweight 3", "'weight' (CephFloat) is missing")]
    [InlineData("osd destroy 3 1", "'1' is one argument too many")]
    [InlineData("osd rewieght 3 1", "unknown command 'osd rewieght'; did you mean 'osd reweight'?")]
    [InlineData("tell osd.* compact", "'tell' needs one monitor, OSD or MDS")]
    [InlineData("systemctl stop ceph-osd@3", "unknown command")]
    [InlineData("ceph", "unknown command")]
    public async Task An_invalid_line_is_not_sent(string line, string error)
    {
        var reply = await SendLineAsync(_sender, line);

        Assert.Equal(-22, (int)reply["retval"]!);
        Assert.Contains(error, $"{reply["stderr"]}", StringComparison.Ordinal);
        Assert.Empty(_host.Backend.Sent);
    }

    [Theory]
    [InlineData("mgr fail", -22)]
    [InlineData("a later command", 0)]
    public async Task An_undefined_argument_is_left_out_only_where_that_is_harmless(string prefix, int code)
    {
        var reply = await _host.CallAsync(_sender, "send_command", $$"""{"cmd": {"prefix": "{{prefix}}"}, "undefined_args": ["who"]}""");

        Assert.Equal((code, code == 0 ? $"{{'prefix':'{prefix}'}}" : ""), ((int)reply["retval"]!, $"{reply["stdout"]}"));
    }

    [Fact]
    public async Task The_manifest_and_observe_mode_apply_to_a_line()
    {
        var limited = _host.Add("limited", new PluginCapabilities { Commands = ["osd out"] });
        await _host.Get<ModuleModes>().ObserveAsync(limited.Plugin!, TestContext.Current.CancellationToken);

        var held = await SendLineAsync(limited, "ceph osd out 3");
        var denied = await Assert.ThrowsAsync<PluginSdk.ModuleCallException>(() => SendLineAsync(limited, "ceph osd down 3"));

        Assert.Equal((0, -13), ((int)held["retval"]!, denied.Errno));
        Assert.Empty(_host.Backend.Sent);
    }

    [Theory]
    [InlineData("osd in", "'ids':[]")]
    [InlineData("log last", "'level':'warning'")]
    [InlineData("log last", "'num':0")]
    [InlineData("osd blocklist", "'blacklistop':'add','addr':'10.0.0.1:0/0'")]
    [InlineData("osd erasure-code-profile rm", @"'name':'ec2\u002B1'")]
    public async Task What_Cephs_CLI_refuses_is_not_sent(string prefix, string given)
    {
        Assert.Equal(-22, (int)(await SendAsync("mon.", prefix, given))["retval"]!);
        Assert.Empty(_host.Backend.Sent);
    }

    [Theory]
    [InlineData("'id':0,'weight':'heavy'")]
    [InlineData("'id':0,'weight':'nan'")]
    public async Task An_argument_needs_the_right_type(string given) =>
        Assert.EndsWith("must be a number, 0 to 1", $"{(await SendAsync("mon.", "osd reweight", given))["stderr"]}");

    [Theory]
    [InlineData("mds.a", "client evict", "'filters':[]")]
    [InlineData("mds.a", "session evict", "'filters':[null]")]
    [InlineData("mds.a", "session evict", "'filter':['id=1']")]
    [InlineData("mon.", "osd reweight-by-pg", "'pools':[]")]
    [InlineData("mon.", "mgr fail", "'who':''")]
    [InlineData("mon.", "fs snap-schedule remove", "'path':'/','repeat':''")]
    [InlineData("mon.", "health unmute", "'code':null")]
    [InlineData("mon.", "osd reweight", "'id':0")]
    public async Task No_module_can_send_an_empty_value_that_does_harm(string target, string prefix, string given)
    {
        var gateway = _host.Add("gateway", new PluginCapabilities { Commands = ["*"], CallRoutes = true });
        foreach (var sender in new[] { _sender, gateway, _host.Add("ceph", PluginCapabilities.Unrestricted) })
        {
            Assert.StartsWith("the argument", $"{(await SendAsync(target, prefix, given, sender))["stderr"]}");
        }

        Assert.Empty(_host.Backend.Sent);
    }

    [Theory]
    [InlineData("mon enable_stretch_mode", "name=new_crush_rule,type=CephString", "'new_crush_rule':'a'", 0)]
    [InlineData("osd pool get", "name=var,type=CephChoices,strings=later", "'pool':'a','var':'later'", 0)]
    [InlineData("osd pool set", "name=var,type=CephChoices,strings=later", "'pool':'a','var':'pg_num_actual','val':8", 0)]
    [InlineData("osd pause", "name=reason,type=CephString", "'format':'json'", -22)]
    [InlineData("a later command", "name=mode,type=CephChoices,strings=a|b", "'mode':'c'", -22)]
    public async Task The_target_decides(string prefix, string declared, string given, int code)
    {
        var table = CommandTable.Empty.With(CommandTable.ClusterOwner, [new CommandDeclaration($"{prefix} {declared}", "", "rw")]).Table;
        _host.Backend.Descriptions = Task.FromResult<CommandTable?>(table);

        Assert.Equal(code, (int)(await SendAsync("mon.", prefix, given))["retval"]!);
    }

    [Fact]
    public async Task A_range_that_only_the_target_declares_applies()
    {
        var declaration = new CommandDeclaration("a later command name=ratio,type=CephFloat,range=0|1", "", "rw");
        var table = CommandTable.Empty.With(CommandTable.ClusterOwner, [declaration]).Table;
        _host.Backend.Descriptions = Task.FromResult<CommandTable?>(table);

        Assert.Equal(-22, (int)(await SendAsync("mon.", "a later command", "'ratio':2"))["retval"]!);
    }

    [Fact]
    public async Task Commands_keep_their_order_while_one_waits_for_descriptions_and_other_targets_do_not_wait()
    {
        var described = new TaskCompletionSource<CommandTable?>(TaskCreationOptions.RunContinuationsAsynchronously);
        _host.Backend.Descriptions = described.Task;
        string[] prefixes = ["osd pause", "osd dump", "osd unpause", "status"];

        var replies = Array.ConvertAll(prefixes, prefix => SendAsync("mon.", prefix, "'format':'json'"));
        await SendAsync("osd.0", "perf dump", "'format':'json'");
        described.SetResult(null);
        await Task.WhenAll(replies);

        var sent = _host.Backend.Sent.Select(static sent => $"{sent.Command["prefix"]}");
        Assert.Equal(["perf dump", .. prefixes], sent);
    }

    private Task<JsonNode> SendLineAsync(ModuleAgent sender, string line) => _host.CallAsync(
        sender, "send_command", new JsonObject { ["cmd"] = new JsonObject { ["prefix"] = line }, ["is_line"] = true }.ToJsonString());

    private Task<JsonNode> SendAsync(string target, string prefix, string arguments, ModuleAgent? sender = null)
    {
        var parts = target.Split('.');
        var call = $$"""{'target': '{{parts[0]}}', 'id': '{{parts[1]}}', 'cmd': {'prefix': '{{prefix}}', {{arguments}} } }""";
        return _host.CallAsync(sender ?? _sender, "send_command", call.Replace('\'', '"'));
    }
}
