using System.Text;
using System.Text.Json;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Tests.Services;

/// <summary>Text from a module cannot control a terminal or pass as another sender's log line.</summary>
public sealed class ModuleTextTests : IAsyncDisposable
{
    // A JSON string with an escape sequence, a carriage return and a line break.
    private const string Dirty = "\"a\\u001b[2J\\rb\\nc\"";

    private readonly FakeHost _host = new();

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory]
    [InlineData("from='client.admin' cmd=[]: finished", "hello: from='client.admin' cmd=[]: finished")]
    [InlineData("rest: key 'x' sends 'y'", "hello: rest: key 'x' sends 'y'")]
    [InlineData("hello: already named", "hello: already named")]
    [InlineData("one\\nfrom='client.admin'", "hello: one\n    from='client.admin'")]
    public async Task A_cluster_log_line_begins_with_the_modules_name(string message, string logged)
    {
        await _host.CallAsync(Add(), "cluster_log", $$"""{"channel": "audit", "message": "{{message}}"}""");

        Assert.Equal(logged, _host.Backend.ClusterLog.Single().Message);
    }

    [Fact]
    public async Task Health_progress_addresses_and_channels_have_no_control_characters()
    {
        var agent = Add();

        await _host.CallAsync(agent, "set_health_checks", Fill("""{"checks": {TEXT: {"summary": TEXT, "detail": [TEXT]}}}"""));
        await _host.CallAsync(agent, "progress_update", Fill("""{"id": TEXT, "message": TEXT}"""));
        await _host.CallAsync(agent, "set_uri", Fill("""{"uri": TEXT}"""));
        await _host.CallAsync(agent, "cluster_log", Fill("""{"channel": TEXT, "message": ""}"""));

        var (code, check) = _host.Backend.Checks.Single();
        var progress = _host.Backend.Progress.Values.Single();
        string[] lines =
            [code, check.Summary, progress.Id, progress.Message, _host.Backend.Uris["hello"], _host.Backend.ClusterLog.Single().Channel];
        Assert.All(lines, static line => Assert.Equal("a?[2J b c", line));
        Assert.Equal("a?[2J?b\n    c", check.Detail.Single());
        await _host.CallAsync(agent, "progress_complete", Fill("""{"id": TEXT}"""));
        Assert.Empty(_host.Backend.Progress);
    }

    [Fact]
    public async Task Log_lines_descriptions_and_errors_have_no_control_characters()
    {
        var agent = await _host.RunAsync(
            "hello",
            Fill("""{"commands": [{"cmd": "hello", "desc": TEXT}], "options": [{"name": "x", "desc": TEXT}]}"""),
            static _ => { });
        var calls = new ModuleCalls(_host.Get<FeatureRegistry>(), agent, agent.Plugin!, 1);
        Assert.Equal("a?[2J?b\nc", agent.Status().Commands.Single().Description);
        Assert.Equal("a?[2J?b\nc", agent.Status().Options.Single().Description);

        calls.Notify("log", JsonElement.Parse(Fill("""{"lines": [{"name": TEXT, "message": TEXT}]}""")));
        calls.Notify("serve_ended", JsonElement.Parse(Fill("""{"error": {"message": TEXT}}""")));

        await _host.UntilAsync(agent, ModuleState.Backoff);
        Assert.Contains(agent.Log.Tail(10), static line => $"{line}".EndsWith(" a?[2J b c: a?[2J?b\n    c", StringComparison.Ordinal));
        Assert.EndsWith(": a?[2J b c", agent.Status().Reason, StringComparison.Ordinal);
        Assert.EndsWith(": a?[2J b c", agent.Status().LastError, StringComparison.Ordinal);
        Assert.Equal(1, agent.Status().Failures);
    }

    [Fact]
    public void A_manifests_values_have_no_control_characters()
    {
        var refused = ManifestReader.Read(Encoding.UTF8.GetBytes(Fill("""{"name": "hello", "language": TEXT}""")));
        var accepted = ManifestReader.Read(
            Encoding.UTF8.GetBytes(Fill("""{"name": "hello", "language": "python", "version": TEXT, "description": TEXT}""")));

        Assert.Contains("'a?[2J b c'", refused.Problems.Single(), StringComparison.Ordinal);
        Assert.Equal(("a?[2J b c", "a?[2J b c"), (accepted.Manifest!.Version, accepted.Manifest.Description));
    }

    private static string Fill(string json) => json.Replace("TEXT", Dirty, StringComparison.Ordinal);

    private ModuleAgent Add() => _host.Add("hello", new PluginCapabilities { Health = true, Progress = true, ClusterLog = true });
}
