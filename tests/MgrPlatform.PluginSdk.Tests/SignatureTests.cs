using System.ComponentModel.DataAnnotations;
using MgrPlatform.TestKit.Sdk;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class SignatureTests
{
    [Fact]
    public async Task A_module_with_misleading_signatures_loads_and_each_is_named()
    {
        await using var host = await FakeModuleHost.StartAsync<Wrong>();

        Assert.Equal(
            [
                "Wrong.Admin has AuthorizeAttribute",
                "Wrong.Download returns Stream",
                "Wrong.Fields returns WithField",
                "Wrong.Forget is async void",
                "Wrong.Limit is an option",
                "Wrong.Mvc returns ActionResult",
                "Wrong.Result returns IResult",
                "Wrong.Step returns Boolean",
                "Wrong.Tasks returns Task",
            ],
            host.Declarations["warnings"]!.AsArray().Select(static text => ((string)text!).Split(',')[0]).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_correct_module_has_no_warning()
    {
        await using var host = await FakeModuleHost.StartAsync<Sample>();

        Assert.Empty(host.Declarations["warnings"]!.AsArray());
    }

    private sealed class WithField
    {
        public int Count = 1;
    }

    private sealed class Wrong : MgrModule
    {
        [ModuleOption]
        [Range(1, 9)]
        public int Limit { get; set; }

        [Authorize]
        [ModuleRoute("GET", "/admin")]
        public static string Admin() => "";

        [ModuleRoute("GET", "/download")]
        public static Stream[] Download() => [];

        [ModuleRoute("GET", "/file")]
        public static Task<FileStream> OpenAsync() => Task.FromResult(File.OpenRead("/dev/null"));

        [ModuleRoute("GET", "/header")]
        public static string HarmlessHeader([FromHeader] string accept) => accept;

        [ModuleRoute("GET", "/query")]
        public static string Harmless([FromQuery] string name) => name;

        [ModuleRoute("GET", "/mvc")]
        public static ActionResult<int> Mvc() => 1;

        [ModuleRoute("GET", "/reply")]
        public static CommandReply HarmlessReply() => CommandReply.Success();

        [ModuleCommand("fields")]
        public static List<WithField> Fields() => [new()];

        [ModuleCommand("forget")]
        public static async void Forget() => await Task.Yield();

        [ModuleCommand("result")]
        public static IResult Result() => Results.NotFound();

        [ModuleCommand("tasks")]
        public static IEnumerable<Task<int>> Tasks() => [];

        [Job]
        public static bool Step() => true;
    }
}
