using System.Text.Json.Serialization;
using System.Xml.Serialization;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;

namespace MgrPlatform.Modules.Tests.Catalog;

/// <summary>Reviews the assembly of these tests, which has the classes below.</summary>
public sealed class AssemblyReviewTests
{
    [Theory]
    [InlineData("0.7", false)]
    [InlineData("0.8", true)]
    public void An_attribute_that_the_SDK_does_not_see_is_named(string level, bool failsCheck)
    {
        var review = Review(level);

        var named = (failsCheck ? review.Warnings : review.Notes).Select(static text => text.Split(' ')[0]);
        Assert.Equal(
            ["Reviewed.Shared", "ReviewedBase.Hidden", "ReviewedHelper.Action", "ReviewedHelper.Read", "ReviewedHelper.Size"],
            named.Where(static name => name.StartsWith("Reviewed", StringComparison.Ordinal)).Order(StringComparer.Ordinal));
        Assert.Empty(failsCheck ? review.Notes : review.Warnings);
    }

    [Fact]
    public void An_older_module_is_warned_of_each_property_that_a_client_should_not_set() => Assert.StartsWith(
        "SECURITY: an HTTP client can set properties that have no public setter: "
            + "Change.Approved, Owned.Owner, Special.IsAdmin, any in a type that a generic method reads. ",
        Review("0.7").Notes[0],
        StringComparison.Ordinal);

    [Fact]
    public void XmlSerializer_is_named_for_a_module_that_shares_its_process()
    {
        var manifest = new PluginManifest("a", "1", "", PluginLanguage.DotNet, null, null, false, false, new(), new()) { IsShared = true };

        Assert.Contains("XmlSerializer fails", Assert.Single(Review("0.8", manifest).Notes), StringComparison.Ordinal);
    }

    private static AssemblyReview Review(string level, PluginManifest? manifest = null) =>
        AssemblyReview.Of(typeof(Reviewed).Assembly.Location, new ModuleLevel(level, "", IsAssumed: false), manifest);

    public abstract class ReviewedBase<T> : MgrModule
    {
        [ModuleCommand("inherited")]
        protected string Inherited() => Hidden();

        [ModuleCommand("hidden")]
        private string Hidden() => Host.Identity.Module;
    }

    public sealed class Reviewed : ReviewedBase<int>
    {
        [ModuleOption]
        public static int Shared { get; set; }

        public static void ConfigureServices(IServiceCollection services) => services.AddModuleOptions<ReviewedOptions>();

        [ModuleCommand("own")]
        private static string Own() => $"{new XmlSerializer(typeof(int))}";
    }

    private sealed class ReviewedOptions
    {
        [ModuleOption]
        public int Size { get; set; }
    }

    private sealed class ReviewedHelper
    {
        [ModuleOption]
        public int Size { get; set; }

        [ModuleRoute("PUT", "/")]
        public static List<Change> Read(RouteRequest request) => request.ReadJson<List<Change>>();

        [HttpGet]
        public static T Action<T>(RouteRequest request) => request.ReadJson<T>();
    }

    private abstract class Owned
    {
        public string? Owner { get; internal set; }
    }

    private sealed class Change(string name) : Owned
    {
        public string Name { get; } = name;

        public int Length => Name.Length;

        public bool Approved { get; private set; }

        [JsonIgnore]
        public bool Skipped { get; private set; }

        public Part[] Parts { get; init; } = [];
    }

    [JsonDerivedType(typeof(Special), "special")]
    private abstract class Part;

    private sealed class Special : Part
    {
        public bool IsAdmin { get; }
    }
}
