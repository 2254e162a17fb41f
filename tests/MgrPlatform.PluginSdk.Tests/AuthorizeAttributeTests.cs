using MgrPlatform.TestKit.Sdk;
using Microsoft.AspNetCore.Authorization;

namespace MgrPlatform.PluginSdk.Tests;

/// <summary>The SDK cannot evaluate roles and policies, so such a route must not be open to every key.</summary>
public sealed class AuthorizeAttributeTests
{
    [Fact]
    public async Task A_route_with_the_attribute_needs_a_full_key()
    {
        await using var host = await FakeModuleHost.StartAsync<OnMethod>();

        var routes = host.Declarations["routes"]!.AsArray().Select(static route => $"{route!["path"]} {route["perm"]}");

        Assert.Equal(["/guarded admin", "/open r"], routes.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task So_does_each_route_of_a_class_that_inherits_it()
    {
        await using var host = await FakeModuleHost.StartAsync<Derived>();

        Assert.Equal("admin", (string?)host.Declarations["routes"]![0]!["perm"]);
    }

    private sealed class OnMethod : MgrModule
    {
        [Authorize(Roles = "operator")]
        [ModuleRoute("GET", "/guarded")]
        public static string Guarded() => "";

        [ModuleRoute("GET", "/open")]
        public static string Open() => "";
    }

    [Authorize(Roles = "operator")]
    private abstract class Guarded : MgrModule;

    private sealed class Derived : Guarded
    {
        [ModuleRoute("GET", "/")]
        public static string Show() => "";
    }
}
