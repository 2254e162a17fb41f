using System.Text.Json;
using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class HandlerResultTests
{
    [Fact]
    public async Task A_handler_that_is_declared_as_Task_has_no_result()
    {
        await using var host = await FakeModuleHost.StartAsync<Results>();

        Assert.Empty((await host.CommandAsync("refresh")).Output);
        Assert.Empty($"{await host.RemoteAsync("refresh")}");
        Assert.Equal(204, (await host.RequestAsync("GET", "/refresh")).Status);
    }

    [Fact]
    public async Task A_route_can_return_a_command_reply()
    {
        await using var host = await FakeModuleHost.StartAsync<Results>();

        Assert.Equal(409, (await host.RequestAsync("GET", "/busy")).Status);
        Assert.Empty(host.Declarations["warnings"]!.AsArray());
    }

    [Fact]
    public async Task A_JSON_body_that_is_not_UTF_8_is_refused()
    {
        await using var host = await FakeModuleHost.StartAsync<Results>();
        var call = new RouteCall("a", "POST", "/tenants") { MayWrite = true, Body = (byte[])[.. "{\"name\": \""u8, 0xF6, .. "\"}"u8] };

        Assert.Equal(400, (await host.CallRouteAsync(call)).Status);
    }

    [Fact]
    public async Task A_route_can_write_its_JSON_as_a_command_can()
    {
        await using var host = await FakeModuleHost.StartAsync<Results>();

        Assert.Equal("7", (await host.RequestAsync("GET", "/written")).Text);
    }

    [Fact]
    public async Task One_failed_load_reports_every_mistake_with_the_type_as_it_was_written()
    {
        var error = await Assert.ThrowsAsync<ModuleCallException>(() => FakeModuleHost.StartAsync<Mistaken>());

        const string Numbers = "use string, bool, int, long, uint, ulong, double, float,";
        const string ForArgument =
            $"which is not supported for a command argument; {Numbers} Guid, IPAddress, an enum, or an array of these.";
        Assert.Equal(
            [
                "the module's declarations have 4 mistakes:",
                $"Mistaken.Report: parameter since has type DateTime?, {ForArgument}",
                $"Mistaken.Report: parameter limits has type List<decimal>, {ForArgument}",
                $"Mistaken.Price has type decimal, which is not supported for an option; {Numbers} TimeSpan, Guid or an enum.",
                "Mistaken.Untimed is a schedule and needs exactly one of Every, EveryOption and Cron.",
            ],
            error.Message.Split('\n'));
    }

    private sealed record Tenant(string Name);

    private sealed class Results : MgrModule
    {
#pragma warning disable CA1859 // The test is about the difference between the declared type and the actual one.
        [ModuleCommand("refresh")]
        [ModuleRoute("GET", "/refresh")]
        [RemoteMethod]
        public static Task RefreshAsync() => Task.FromResult("session");
#pragma warning restore CA1859

        [ModuleRoute("GET", "/busy")]
        public static CommandReply Busy() => CommandReply.Failure(ErrorCode.Busy, "try later");

        [ModuleRoute("POST", "/tenants")]
        public static string Add(Tenant tenant) => tenant.Name;

        [ModuleRoute("GET", "/written")]
        public static Action<Utf8JsonWriter> Written() => static writer => writer.WriteNumberValue(7);
    }

    private sealed class Mistaken : MgrModule
    {
        [ModuleOption]
        public decimal Price { get; set; }

        [ModuleCommand("report")]
        public static string Report(DateTime? since, List<decimal> limits) => $"{since} {limits}";

        [Schedule(EveryOption = nameof(Price))]
        public static string Timed() => "";

        [Schedule]
        public static string Untimed() => "";
    }
}
