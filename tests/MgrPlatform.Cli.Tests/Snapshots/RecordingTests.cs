using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Cli.Snapshots;
using MgrPlatform.Commands;
using MgrPlatform.DevHost.Replay;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Snapshots;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Snapshots;

/// <summary>Records replies, writes them to a file, and replays that file. JSON is written with single quotes.</summary>
public sealed class RecordingTests
{
    private const string Sessions = "{'prefix':'session ls'}";
    private const string Withheld = "it was left out because it could hold a secret";

    private static readonly string Sample = RepositoryFolder.File("tests/assets/snapshots/replies-1.snapshot");
    private static readonly ClusterSnapshot Snapshot = SnapshotReader.Read(SampleSnapshot.Path);
    private static readonly CapturedCluster Cluster = PlantedCluster.Create();

    private ReplyRecorder _recorder = new(Cluster, "m");
    private int _gid = 4100;

    [Theory]
    [InlineData("mon.", "{'prefix':'auth ls'}", "client.admin hunter2", Withheld)]
    [InlineData("mon.", "{'prefix':'config-key get','key':'a'}", "hunter2", Withheld)]
    [InlineData("mon.", "{'prefix':'config-key set','key':'a','val':'hunter2'}", "", Withheld)]
    [InlineData("mon.", "{'prefix':'config dump'}", "[{'value':'hunter2'},{'name':'osd_max_backfills','value':'7'}]", "'value':'7'")]
    [InlineData("mon.", "{'prefix':'config dump'}", "osd a hunter2", Withheld)]
    [InlineData("mon.", "{'prefix':'config show'}", "[{'name':'a','value':'','overrides':[{'value':'hunter2'}]}]", "[]")]
    [InlineData("mon.", "{'prefix':'config get'}", "{'a':{'value':'hunter2'},'osd_max_backfills':{'value':'7'}}", "'value':'7'")]
    [InlineData("mon.", "{'prefix':'osd count-metadata','property':'a'}", "{'hunter2':1}", Withheld)]
    [InlineData("mon.", "{'prefix':'osd pool application get'}", "{'p':{'cephfs':{'data':'f','a':'hunter2'}}}", "{'data':'f'}")]
    [InlineData("mon.", "{'prefix':'mgr dump'}", "{'services':{'a':'hunter2'},'m':[{'name':'b','error_string':'hunter2'}]}", "'b'")]
    [InlineData("mon.", "{'prefix':'service dump'}", "{'services':{'rgw':{'daemons':{'d':{'metadata':{'a':'hunter2'}}}}}}", "'d'")]
    [InlineData("osd.0", "{'prefix':'bluestore allocator score block'}", "{ 'a': 1, 'a': 2 }\n", "{ 'a': 1, 'a': 2 }\n")]
    [InlineData("osd.0", "{'prefix':'status'}", "{'a':{'password':'hunter2'},'a':2}", "{'a':2}")]
    [InlineData("mon.", "{'prefix':'config get','key':'rgw_keystone_admin_password'}", "hunter2", Withheld)]
    [InlineData("mon.", "{'prefix':'config get','key':'osd_max_backfills'}", "7\n", "7\n")]
    [InlineData("mon.", "{'prefix':'log last'}", "hunter2", Withheld)]
    [InlineData("mgr.", "{'prefix':'a future command'}", "hunter2", Withheld)]
    [InlineData("mon.a", "{'prefix':'ops'}", "{'description':'hunter2'}", Withheld)]
    [InlineData("mon.", "{'prefix':'health'}", "HEALTH_ERR hunter2", Withheld)]
    [InlineData("mon.", "{'prefix':'df','token':'hunter2'}", "", Withheld)]
    [InlineData("mon.", "{'prefix':'osd map','object':['own-hunter2']}", "", Withheld)]
    [InlineData("mon.", "{'prefix':'osd pool ls','format':'xml'}", "<a>hunter2</a>", Withheld)]
    [InlineData("mon.", "{'prefix':'osd pool ls'}", "[{'score':nan,'a':'hunter2'}]", Withheld)]
    [InlineData("mon.", "{'prefix':'osd pool ls'}", "[{'application_metadata':{'rbd':{'a':'hunter2'}}}]", "{'rbd':{}}")]
    [InlineData("mon.", "{'prefix':'osd dump'}", "{'erasure_code_profiles':{'p':{'k':'2','a':'hunter2'}}}", "{'k':'2'}")]
    [InlineData("mon.", "{'prefix':'osd metadata'}", "[{'id':1,'a':'hunter2'}]", "[{'id':1}]")]
    [InlineData("mon.", "{'prefix':'status'}", "{'health':{'checks':{'MINE':{'summary':{'message':'hunter2'}}}}}", "MINE")]
    [InlineData("mgr.", "{'prefix':'crash ls'}", "[{'crash_id':'1','backtrace':['hunter2']}]", "[{'crash_id':'1'}]")]
    [InlineData("osd.0", "{'prefix':'config show'}", "{'osd_max_backfills':'1','rgw_ldap_binddn':'hunter2'}", "{'osd_max_backfills':'1'}")]
    [InlineData("osd.0", "{'prefix':'status'}", "{'a':'own-hunter2','b':'https://x/hunter2','password':'hunter2','n':1.50}", "'n':1.50")]
    [InlineData("osd.0", "{'prefix':'status'}", "a AQhunter2AAAAAAAAAAAAAAAAAAAAAAAAAAAAA== b", "a (removed) b")]
    [InlineData("mds.a", Sessions, "[{'client_metadata':{'root':'/','a':'hunter2'}}]", "{'root':'/'}")]
    public async Task A_recording_has_no_secret_and_keeps_the_rest(string target, string command, string output, string replayed)
    {
        Assert.Equal(output, await SendAsync(_recorder, target, command, output));

        Assert.Empty(UnpackedSnapshot.Read(Save()).EntriesWith("hunter2"));
        Assert.Contains(replayed, await SendAsync(Replay(), target, command), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Replies_are_replayed_in_order_up_to_the_limit_and_the_last_one_is_repeated()
    {
        var numbers = Enumerable.Range(1, RecordingLimits.MaxResultsPerRead + 2).ToList();
        foreach (var number in numbers)
        {
            await SendAsync(_recorder, "mds.a", Sessions, $"[{number}]");
        }

        var replay = Replay();
        foreach (var number in numbers)
        {
            Assert.Equal($"[{Math.Min(number, RecordingLimits.MaxResultsPerRead)}]", await SendAsync(replay, "mds.a", Sessions));
        }

        Assert.EndsWith("were left out: 2.", _recorder.AddTo(Snapshot).Omissions[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_reply_belongs_to_its_daemon_and_arguments_however_they_are_written()
    {
        const string command = "{'n':1,'filters':'x','prefix':'session ls'}";
        await SendAsync(_recorder, $"mds.{_gid}", "{'prefix':'session ls','filters':['x'],'n':1.0}", "[1]");
        var replay = Replay(ReplayHost.TestCluster);
        _gid++;

        Assert.Equal("[1]", await SendAsync(replay, $"mds.{_gid}", command));
        Assert.Matches("^no recorded reply to 'session ls' from mds.b.* from mds.a", await SendAsync(replay, "mds.b", command, "[2]"));
        Assert.Matches("^no recorded reply.*the recording has.*filters", await SendAsync(replay, "mds.a", Sessions, "[2]"));
    }

    [Fact]
    public async Task A_dev_cluster_replies_itself_about_its_maps_unless_the_test_supplies_a_reply()
    {
        const string tree = "{'prefix':'osd tree','epoch':3}";
        await SendAsync(_recorder, "mon.", tree, "recorded");
        var replay = Replay(ReplayHost.DevCluster);
        Assert.Equal("recorded", await SendAsync(Replay(), "mgr.", tree));
        Assert.Equal("simulated", await SendAsync(replay, "mon.", tree, "simulated"));

        replay.Supply(null, Parse(tree), CommandResult.Success("earlier"));
        replay.Supply(null, Parse("{'prefix':'osd tree'}"), CommandResult.Success("supplied"));
        replay.Supply(null, Parse("{'prefix':'osd tree','epoch':4}"), CommandResult.Success("other arguments"));
        replay.Supply("osd.0", Parse(tree), CommandResult.Success("another daemon"));

        Assert.Equal("supplied", await SendAsync(replay, "mon.", tree, "simulated"));
    }

    [Theory]
    [InlineData("{'prefix':'osd set','key':'noout'}", "", "['simulated']")]
    [InlineData("{'prefix':'osd set','key':'noout'}", null, "['recorded']")]
    [InlineData("{'prefix':'osd ls'}", "", "['recorded']")]
    [InlineData("{'prefix':'config-key set','key':'a'}", "", "['recorded']")]
    [InlineData("{'prefix':'config set','who':'mgr','name':'mgr/m/a'}", "", "['recorded']")]
    public async Task A_recording_holds_until_a_command_changes_the_cluster(string command, string? output, string expected)
    {
        await SendAsync(_recorder, "mon.", "{'prefix':'df'}", "['recorded']");
        await GetAsync(_recorder, "df", "['recorded']");
        var replay = Replay(ReplayHost.TestCluster);

        await SendAsync(replay, "mon.", command, output);

        Assert.Equal(expected, await SendAsync(replay, "mon.", "{'prefix':'df'}", "['simulated']"));
        Assert.Equal(expected, (await GetAsync(replay, "df", "['simulated']")).Text);
    }

    [Fact]
    public async Task Documents_are_replayed_in_order_and_each_content_has_a_higher_version()
    {
        foreach (var version in (int[])[7, 7, 8])
        {
            await GetAsync(_recorder, "io_rate", $"[{version}]", version);
        }

        var replay = Replay(ReplayHost.TestCluster);
        foreach (var expected in new[] { ("[7]", 1L), ("[7]", 1L), ("[8]", 2L), ("[8]", 2L) })
        {
            Assert.Equal(expected, await GetAsync(replay, "io_rate", "[0]"));
        }

        replay.MarkSupplied("io_rate");
        Assert.Equal(("[0]", 3L), await GetAsync(replay, "io_rate", "[0]"));
    }

    [Theory]
    [InlineData("health", @"{'json':'{\'checks\':{\'MINE\':{\'summary\':{\'message\':\'hunter2\'}}}}'}", "MINE")]
    [InlineData("config", "{'osd_max_backfills':'1','rgw_ldap_binddn':'hunter2'}", "{'osd_max_backfills':'1'}")]
    [InlineData("osd_metadata", "{'0':{'arch':'x','a':'hunter2'}}", "{'0':{'arch':'x'}}")]
    [InlineData("mgr_map", "{'modules':[{'name':'a','module_options':{'b':{'default_value':'hunter2'}}}]}", "'name':'a'")]
    [InlineData("daemon_options osd:a", "{'options':{'osd:a':{'value':null,'settings':[{'value':'hunter2'}]}}}", "computed")]
    [InlineData("daemon_options osd:osd_max_backfills", "{'options':{'osd:osd_max_backfills':{'value':'7'}}}", "'7'")]
    [InlineData("data_source", "{'known_options':'all'}", "some")]
    public async Task A_recorded_document_has_no_secret(string name, string json, string replayed)
    {
        Assert.Equal(json, (await GetAsync(_recorder, name, json)).Text);

        Assert.Empty(UnpackedSnapshot.Read(Save()).EntriesWith("hunter2"));
        Assert.Contains(replayed, (await GetAsync(Replay(), name, "['computed']")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_test_gets_no_simulated_value_for_what_was_not_recorded()
    {
        var replay = new CommandReplay(SnapshotReader.Read(Sample) with { RepliesFormat = 2 }, ReplayHost.TestCluster);

        Assert.Matches("^no recorded reply", await SendAsync(replay, "mon.", "{'prefix':'status'}", "simulated"));
        Assert.Matches("HEALTH_", (await GetAsync(replay, "health", "{}")).Text);
        await Assert.ThrowsAsync<CommandException>(() => GetAsync(replay, "io_rate", "{}"));
        Assert.Throws<CommandException>(() => replay.Documents!.FindDaemons("counters"));
    }

    [Fact]
    public async Task What_a_recording_of_format_1_lacks_is_simulated_with_one_warning()
    {
        List<string> warnings = [];
        var replay = new CommandReplay(SnapshotReader.Read(Sample), ReplayHost.TestCluster, warnings.Add);

        Assert.Equal("simulated", await SendAsync(replay, "mon.", "{'prefix':'status'}", "simulated"));
        Assert.Equal("again", await SendAsync(replay, "mon.", "{'prefix':'status'}", "again"));
        Assert.Equal("['simulated']", (await GetAsync(replay, "io_rate", "['simulated']")).Text);
        Assert.Null(replay.Documents!.FindDaemons("counters"));
        Assert.Null(replay.Documents.FindDaemons("daemon_status"));
        Assert.Matches("^no recorded reply", await SendAsync(replay, "osd.0", "{'prefix':'perf dump'}", "simulated"));
        Assert.Equal(["status", "io_rate", "counters", "daemon_status"], warnings.Select(static warning => warning.Split('\'')[1]));
    }

    [Fact]
    public async Task A_named_reply_is_kept_without_the_known_secrets()
    {
        const string get = "{'prefix':'config-key get','key':'a'}";
        _recorder = new ReplyRecorder(Cluster, "m", "config-key get", "typo");
        await SendAsync(_recorder, "mon.", get, "https://a own-hunter2 AQhunter2AAAAAAAAAAAAAAAAAAAAAAAAAAAAA==");

        Assert.Equal("https://a * (removed)", await SendAsync(Replay(), "mon.", get));
        Assert.Matches("may hold secrets.*: config-key get.*Nothing.*: typo", string.Concat(_recorder.AddTo(Snapshot).Omissions));
    }

    [Fact]
    public void Every_read_command_is_classified() => Assert.DoesNotContain(
        File.ReadLines(RepositoryFolder.File("src/MgrPlatform.Commands/Tables/ceph.tsv")),
        static line => line.Split('\t') is [_, _, not "change", "-", ..]);

    [Fact]
    public void A_small_file_with_millions_of_values_is_refused() => A_damaged_recording_is_refused_with_the_reason(
        "'prefix'", $"'a': [{string.Concat(Enumerable.Repeat("0,", SnapshotFormat.MaxJsonTokens))}0], 'prefix'", "is too large");

    [Fact]
    public async Task The_stored_recording_of_format_2_has_its_documents_and_binary_replies()
    {
        var stored = SnapshotReader.Read(RepositoryFolder.File("tests/assets/snapshots/replies-2.snapshot"));
        var replay = new CommandReplay(stored, ReplayHost.File);

        Assert.Matches("leader", (await GetAsync(replay, "mon_status", "{}")).Text);
        Assert.Matches("default", await SendAsync(replay, "mon.", "{'prefix':'osd getcrushmap','format':'plain'}"));
    }

    [Fact]
    public void The_stored_recording_has_its_reply_and_the_stored_snapshot_has_none()
    {
        var reply = Assert.Single(SnapshotReader.Read(Sample).Replies!);
        Assert.Equal(5, JsonNode.Parse(reply.Output)!.AsArray().Count);
        Assert.Null(Snapshot.Replies);
    }

    [Theory]
    [InlineData("'format': 1", "'format': 3", "has replies in format 3, which needs a newer mgrp")]
    [InlineData("'replies': [", "'replies': ", "is damaged: replies.json is invalid")]
    [InlineData("'replies': [", "'replies': [null,", "reply 1 has no valid command or code")]
    [InlineData("'output'", "'out'", "is damaged: replies.json is invalid")]
    [InlineData("'prefix'", "'pre'", "reply 1 has no valid command or code")]
    [InlineData("'prefix'", "'prefix': 'a', 'prefix'", "is damaged: replies.json is invalid")]
    [InlineData("'prefix'", @"'a': '\ud800', 'prefix'", "is damaged: replies.json is invalid")]
    [InlineData("'code': 0", "'code': -2147483648", "reply 1 has no valid command or code")]
    [InlineData("'replies'", "'documents': [null], 'replies'", "document 1 has no valid")]
    [InlineData("'replies'", "'documents': [{'name':'df','code':0,'output':'{'}], 'replies'", "document 1 has no valid")]
    [InlineData("'replies'", @"'documents': [{'name':'df','code':0,'output':'{\n}'}], 'replies'", "document 1 has no valid")]
    public void A_damaged_recording_is_refused_with_the_reason(string before, string after, string message)
    {
        var file = UnpackedSnapshot.Read(Sample);
        var replies = Encoding.UTF8.GetString(file.Entries["replies.json"]).Replace(Json(before), Json(after), StringComparison.Ordinal);
        var manifest = JsonNode.Parse(file.Entries["snapshot.json"])!;
        manifest["entries"]!["replies.json"] = replies.Length;
        file.Entries["replies.json"] = Encoding.UTF8.GetBytes(replies);
        file.Entries["snapshot.json"] = Encoding.UTF8.GetBytes(manifest.ToJsonString());

        var error = Assert.Throws<SnapshotException>(() => SnapshotReader.Read(new MemoryStream(file.Pack()), "file"));

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    private static string Json(string text) => text.Replace('\'', '"');

    private static JsonObject Parse(string text) => JsonNode.Parse(Json(text))!.AsObject();

    /// <param name="json">What the backend has.</param>
    private static async Task<(string Text, long Version)> GetAsync(ICommandInterceptor target, string name, string json, int version = 1)
    {
        var found = Task.FromResult<Document?>(new Document(name, version, () => Encoding.UTF8.GetBytes(Json(json))));
        var document = await target.Documents!.InterceptAsync(new DocumentRead("m", name, static text => text), () => found);
        return (Encoding.UTF8.GetString(document!.Json.Span).Replace('"', '\''), document.Version);
    }

    /// <param name="output">What the target returns; null if it does not have the command.</param>
    private async Task<string> SendAsync(ICommandInterceptor interceptor, string target, string command, string? output = null)
    {
        var fsMap = Encoding.UTF8.GetBytes(Json($"{{'standbys':[{{'gid':{_gid},'name':'a'}}]}}"));
        var outgoing = new OutgoingCommand(
            "m", new CommandTarget(target[..3], target[4..]), new CommandRequest(Parse(command), default, CommandCaller.Local),
            IsLocal: false, static text => text.Replace("own-hunter2", "*", StringComparison.Ordinal),
            name => new Document(name, 1, () => fsMap));
        var reply = output is null
            ? CommandResult.Failure(Errno.NotSupported, Manager.Sidecar.SavedCluster.NotAvailable)
            : CommandResult.Success(Json(output));
        var result = await interceptor.InterceptAsync(outgoing, () => Task.FromResult(reply));
        return result.IsSuccess ? result.OutputText.Replace('"', '\'') : result.Status;
    }

    private byte[] Save()
    {
        using var file = new MemoryStream();
        SnapshotWriter.Write(file, _recorder.AddTo(Snapshot), []);
        return file.ToArray();
    }

    private CommandReplay Replay(ReplayHost host = ReplayHost.File) =>
        new(SnapshotReader.Read(new MemoryStream(Save()), "file"), host);
}
