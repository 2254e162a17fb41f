using System.Text.Json.Nodes;
using MgrPlatform.Integration.Tests.Kit;

namespace MgrPlatform.Integration.Tests.Bundled;

/// <summary>The webhook plugin in the real host: what happens in the cluster reaches a URL.</summary>
public sealed class WebhookTests
{
    [Fact]
    [Trait("matrix", "full")]
    public async Task A_change_of_health_is_posted()
    {
        await using var listener = await PostListener.StartAsync();
        await using var cluster = await InProcessCluster.StartAsync();
        await cluster.AskAsync($"webhook add here {listener.Url} --kind plain --events health");
        await cluster.Dev.Storage.StopAsync("osd.2", TestContext.Current.CancellationToken);

        var down = await listener.UntilAsync(body => Events(body).Any(item => Text(item, "code") == "OSD_DOWN"), "OSD_DOWN is posted");
        var happened = Events(down).First(item => Text(item, "code") == "OSD_DOWN")!;
        Assert.Equal(("health", "new", "warning"), (Text(happened, "type"), Text(happened, "change"), Text(happened, "level")));
        Assert.Equal(cluster.Dev.Managers.Active!.Identity.Fsid.ToString(), down["cluster"]!.GetValue<string>());
        await cluster.Dev.Storage.StartAsync("osd.2", TestContext.Current.CancellationToken);
        await listener.UntilAsync(
            body => Events(body).Any(item => Text(item, "code") == "OSD_DOWN" && Text(item, "change") == "cleared"),
            "and posted again when it is over");
        var listed = await cluster.UntilAsync(
            "webhook ls --format json", result => Sent(result.OutputText) > 0, "webhook ls counts what was sent");
        Assert.Contains($"\"url\":\"http://{new Uri(listener.Url).Authority}\"", listed.OutputText, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_test_post_reports_the_status_and_works_after_a_reload()
    {
        await using var listener = await PostListener.StartAsync();
        await using var cluster = await InProcessCluster.StartAsync();
        await cluster.AskAsync($"webhook add here {listener.Url}");

        Assert.Contains("200", await cluster.AskAsync("webhook test here"), StringComparison.Ordinal);
        await cluster.AskAsync("module reload webhook");
        Assert.Contains("200", await cluster.AskAsync("webhook test here"), StringComparison.Ordinal);
        await cluster.AskAsync("webhook rm here");
        Assert.False((await cluster.SayAsync("webhook test here")).IsSuccess);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Without_node_each_service_gets_its_own_JSON_format_with_text_escaped()
    {
        const string Words = """a "quote", <!channel> and {{ 1 }}""";
        await using var listener = await PostListener.StartAsync();
        await using var cluster = await InProcessCluster.StartAsync(static options => options with { Node = "/no/node" });
        foreach (var kind in (string[])["slack", "teams", "pagerduty", "plain"])
        {
            await cluster.AskAsync($"webhook add {kind} {listener.Url} --kind {kind} --events clog --min_level info", "key");
        }

        Assert.Contains("valid JSON", (await cluster.SayAsync("webhook template plain", "{{ title }}")).Status, StringComparison.Ordinal);
        Assert.Contains("line(1,", (await cluster.SayAsync("webhook template plain", "{{ for }}")).Status, StringComparison.Ordinal);
        await cluster.AskAsync("webhook template plain", "\uFEFF{\"own\": {{ event.message | object.to_json }} }\r\n");

        var source = "Cluster: " + (await cluster.MgrpCephAsync("fsid")).Output.Trim();
        await cluster.MgrpCephAsync("log", Words);

        await listener.UntilAsync(body => Text(body, "own") == Words, "its own");
        await listener.UntilAsync(
            body => Text(body, "text") == """Ceph info: a "quote", &lt;!channel&gt; and {{ 1 }}""" + "\n" + source, "Slack's");
        await listener.UntilAsync(body => (CardLine(body, 0), CardLine(body, 1)) == ($"Ceph info: {Words}", source), "Teams'");
        await listener.UntilAsync(
            body => (Text(body, "routing_key"), Text(body["payload"], "summary")) == ("key", $"Ceph info: {Words}"), "PagerDuty's");
        var listed = await cluster.MgrpCephAsync("webhook", "ls", "-f", "scriban={{ data[2].name }} {{ data[2].url }}");
        Assert.Matches(@"^slack http://[\d.:]+$", listed.Output);
    }

    private static string? CardLine(JsonNode body, int line) =>
        Text(body["attachments"]?[0]!["content"]!["body"]![line]!["inlines"]![0], "text");

    private static JsonArray Events(JsonNode body) => body["events"]?.AsArray() ?? [];

    private static string? Text(JsonNode? item, string name) => item?[name]?.ToString();

    private static int Sent(string json) =>
        JsonNode.Parse(json) is JsonArray { Count: > 0 } list && list[0]!["sent"] is { } sent ? sent.GetValue<int>() : 0;
}
