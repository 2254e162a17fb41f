using MgrPlatform.TestKit.Backend;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Modules.Tests.Host;

public sealed class LevelRecordTests
{
    private const string Plain = """{"format":1,"stored_json":"plain"}""";
    private const string Source = """
        using System.Text.Json;
        using System.Text.Json.Serialization;
        using MgrPlatform.PluginSdk;

        public sealed class Millis : JsonConverter<TimeSpan>
        {
            public override TimeSpan Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
                TimeSpan.FromMilliseconds(reader.GetDouble());

            public override void Write(Utf8JsonWriter writer, TimeSpan value, JsonSerializerOptions options) =>
                writer.WriteNumberValue(value.TotalMilliseconds);
        }

        public sealed record Policy([property: JsonConverter(typeof(Millis))] TimeSpan Time);

        public sealed record Ticket(string Pool, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Note);

        public sealed class Keeper : MgrModule
        {
            [ModuleCommand("keeper open")]
            public Task Open(CancellationToken token) => Host.Store.SetJsonAsync("ticket", new Ticket("rbd", "new"), token);

            [ModuleCommand("keeper save")]
            public async Task Save(string key, CancellationToken token)
            {
                await Host.Store.SetJsonAsync(key, new Policy(TimeSpan.FromDays(30)), token);
                await Host.Jobs.StartAsync("keep", key, null, new Policy(TimeSpan.FromDays(7)), token);
            }

            [ModuleCommand("keeper days")]
            public async Task<string> Days(CancellationToken token) => string.Join(' ',
                from job in await Host.Jobs.ListAsync(token)
                select $"{Host.Store.GetJson<Policy>(job.Key)!.Time.TotalDays}/{job.GetState<Policy>().Time.TotalDays}");

            [Job]
            public JobStep Keep(Job job) => JobStep.Next(job.GetState<Policy>());
        }
        """;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(120);

    [Fact]
    public async Task The_form_is_recorded_after_a_monitor_outage_and_a_damaged_record_stops_a_reload()
    {
        const string Key = "mgr/.levels/greeter_net";
        await using var test = await TestModuleHost.StartAsync(static (plugins, backend) =>
        {
            TestModules.Copy("greeter_net", plugins);
            TestModules.Place("greeter_net", plugins, "child", static manifest => manifest["level"] = "0.6");
            backend.Enable("greeter_net");
            backend.IsStoreDown = true;
        });
        await test.UntilRunningAsync("greeter_net");

        test.Backend.IsStoreDown = false;

        await test.Backend.UntilAsync(static backend => backend.Store.GetValueOrDefault(Key) == Plain, "recorded", Timeout);
        test.Backend.SetStore([Key], "{");
        var problem = await test.Host.ReloadAsync("greeter_net", TestContext.Current.CancellationToken);
        Assert.Contains($"{Key} is damaged; restore the key", problem, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Values_and_job_states_survive_a_raised_level_a_failover_and_a_rollback()
    {
        await using var first = await TestModuleHost.StartAsync(Install);
        await first.UntilAsync("keeper", static status => status.CurrentRun == 1, "built", Timeout);
        await first.CallAsync("keeper save", ("key", "old"));
        await first.Backend.UntilAsync(static backend => backend.Store.ContainsKey("mgr/.levels/keeper"), "recorded", Timeout);

        first.WriteFile("keeper", "plugin.json", Manifest("0.7"));
        await first.UntilAsync("keeper", static status => status.CurrentRun > 1, "raised", Timeout);
        await first.CallAsync("keeper save", ("key", "new"));

        Assert.Equal("30/7 30/7", (await first.CallAsync("keeper days")).OutputText);
        Assert.Equal("""["mgrp:json:1","attributes",{"time":2592000000}]""", first.Backend.Store["mgr/keeper/new"]);
        await using var second = await TestModuleHost.StartAsync((plugins, backend) =>
        {
            Install(plugins, backend);
            foreach (var (key, value) in first.Backend.Store)
            {
                backend.SetStore([key], value);
            }
        });
        await second.UntilAsync("keeper", static status => status.CurrentRun == 1, "built", Timeout);
        Assert.Equal("30/7 30/7", (await second.CallAsync("keeper days")).OutputText);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_package_that_records_the_first_level_stores_plain_values()
    {
        const string Packed = """
            {"$schema": "urn:mgrp:level:0.6", "name": "keeper", "language": "dotnet", "capabilities": {"store": ["*"]} }
            """;
        await using var test = await TestModuleHost.StartAsync(static (plugins, backend) =>
        {
            Install(plugins, backend);
            TestModuleHost.WriteFile(plugins, "keeper", "plugin.json", Packed);
        });
        await test.UntilAsync("keeper", static status => status.CurrentRun == 1, "built", Timeout);

        await test.CallAsync("keeper open");

        Assert.Equal("""{"pool":"rbd"}""", test.Backend.Store["mgr/keeper/ticket"]);
    }

    private static string Manifest(string level) =>
        $$"""{"name": "keeper", "language": "dotnet", "level": "{{level}}", "capabilities": {"store": ["*"]} }""";

    private static void Install(string plugins, MemoryBackend backend)
    {
        const string Project = """<Project Sdk="Microsoft.NET.Sdk"><Import Project="$(MGRP_SDK)/MgrPlatform.Plugin.props" /></Project>""";
        TestModuleHost.WriteFile(plugins, "keeper", "keeper.csproj", Project);
        TestModuleHost.WriteFile(plugins, "keeper", "Keeper.cs", Source);
        TestModuleHost.WriteFile(plugins, "keeper", "plugin.json", Manifest("0.6"));
        backend.Enable("keeper");
    }
}
