using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class RouteTests
{
    [Theory]
    [InlineData("GET", "/osds/3?tag=a&tag=b%20c&full=true", 200, """{"osd_id":3,"tag":["a","b c"],"full":true}""")]
    [InlineData("GET", "/osds/3/?osd_id=4", 200, """{"osd_id":3,"tag":null,"full":false}""")]
    [InlineData("GET", "/osds/all", 200, """[{"osd":1,"used":2000000000000000},{"osd":2,"used":null}]""")]
    [InlineData("GET", "/osds/x", 400, """{"error":"osdId: \"x\" is not a whole number that fits Int32"}""")]
    [InlineData("GET", "/osds/99", 404, """{"error":"there is no osd.99"}""")]
    [InlineData("DELETE", "/osds/3", 204, "")]
    public async Task A_request_is_bound_to_the_parameters_of_its_method(string method, string path, int status, string body)
    {
        await using var host = await FakeModuleHost.StartAsync<Served>();

        var response = await host.RequestAsync(method, path);

        Assert.Equal((status, body), (response.Status, response.Text));
    }

    [Theory]
    [InlineData("""{"text": "hi", "later": 1}""", 201, "hi for 1")]
    [InlineData("\uFEFF{\"text\": \"hi\",\r\n\"keep_days\": 3}", 201, "hi for 3")]
    [InlineData("", 400, "not the expected JSON")]
    [InlineData("null", 400, "it is null")]
    [InlineData("[]", 400, "JSON: it has the wrong type")]
    [InlineData("{}", 400, "JSON: it lacks 'text'")]
    [InlineData("""{"text": null}""", 400, "$.text must not be null")]
    [InlineData("""{"text": "hi", "keep_days": 1e99}""", 400, "$.keep_days has the wrong type")]
    public async Task A_body_that_does_not_fit_its_type_gets_status_400(string body, int status, string text)
    {
        await using var host = await FakeModuleHost.StartAsync<Served>();

        var response = await host.RequestAsync("POST", "/notes", body);

        Assert.Equal(status, response.Status);
        Assert.Contains(text, response.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("GET", "r")]
    [InlineData("DELETE", "rw")]
    public async Task The_method_of_a_route_selects_its_permission(string method, string permission)
    {
        await using var host = await FakeModuleHost.StartAsync<Served>();

        var route = host.Declarations["routes"]!.AsArray().First(route => (string?)route!["method"] == method)!;

        Assert.Equal(permission, (string?)route["perm"]);
    }

    [Fact]
    public async Task A_route_that_is_also_a_command_needs_the_stricter_permission_unless_it_names_one()
    {
        await using var host = await FakeModuleHost.StartAsync<Both>();

        var routes = host.Declarations["routes"]!.AsArray().Select(static route => $"{route!["path"]} {route["perm"]}");

        Assert.Equal(["/admin admin", "/named r", "/post rw", "/read r", "/write rw"], routes.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_response_that_would_not_fit_in_a_message_fails_alone()
    {
        await using var host = await FakeModuleHost.StartAsync<Served>();

        var error = await Assert.ThrowsAsync<ModuleCallException>(() => host.RequestAsync("GET", "/huge"));

        Assert.Contains("is larger than", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_parameter_that_a_route_cannot_check_fails_the_load()
    {
        await Loading.FailsAsync<Ranged>("cannot have a Range");
    }

    private sealed record Note(string Text, int KeepDays = 1);

    private sealed class Served : MgrModule
    {
        [ModuleRoute("GET", "/osds/{osdId}")]
        public static object Get(int osdId, string[]? tag, bool full = false) =>
            osdId == 99 ? throw new CommandException(ErrorCode.NotFound, "there is no osd.99") : new { osdId, tag, full };

        [ModuleRoute("GET", "/osds/all")]
        public static ResultTable<int> All() =>
            ResultTable.Of([1, 2]).Number("osd", id => id).Bytes("used", id => id == 1 ? 2e15 : double.NaN);

        [ModuleRoute("delete", "/osds/{id}")]
        public static Task DeleteAsync() => Task.CompletedTask;

        [ModuleRoute("POST", "/notes")]
        public static RouteResponse Post(RouteRequest request)
        {
            var note = request.ReadJson<Note>();
            return new RouteResponse(201, $"{note.Text} for {note.KeepDays}");
        }

        [ModuleRoute("GET", "/huge")]
        public static byte[] Huge() => new byte[17 << 20];
    }

    private sealed class Both : MgrModule
    {
        [ModuleCommand("both admin", Permission = "*")]
        [ModuleRoute("POST", "/admin")]
        public static string Admin() => "";

        [ModuleCommand("both named", Permission = "*")]
        [ModuleRoute("GET", "/named", Permission = "r")]
        public static string Named() => "";

        [ModuleCommand("both post", Permission = "r")]
        [ModuleRoute("POST", "/post")]
        public static string Post() => "";

        [ModuleCommand("both read", Permission = "r")]
        [ModuleRoute("GET", "/read")]
        public static string Read() => "";

        [ModuleCommand("both write")]
        [ModuleRoute("GET", "/write")]
        public static string Write() => "";
    }

    private sealed class Ranged : MgrModule
    {
        [ModuleRoute("GET", "/top")]
        public static int Top([Argument(Range = "1|5")] int count) => count;
    }
}
