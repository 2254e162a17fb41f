using System.Xml.Serialization;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;

namespace MgrPlatform.Modules.Tests.Catalog;

/// <summary>Reviews the assembly of these tests, which has the classes below.</summary>
public sealed class AssemblyReviewTests
{
    [Fact]
    public void An_attribute_that_the_SDK_does_not_see_is_named()
    {
        var review = Review();

        var named = review.Warnings.Select(static text => text.Split(' ')[0]);
        Assert.Equal(
            ["Reviewed.Shared", "ReviewedBase.Hidden", "ReviewedHelper.Action", "ReviewedHelper.Read", "ReviewedHelper.Size"],
            named.Where(static name => name.StartsWith("Reviewed", StringComparison.Ordinal)).Order(StringComparer.Ordinal));
        Assert.Empty(review.Notes);
    }

    [Fact]
    public void XmlSerializer_is_named_for_a_module_that_shares_its_process()
    {
        var manifest = new PluginManifest("a", "1", "", PluginLanguage.DotNet, null, null, false, false, new(), new()) { IsShared = true };

        Assert.Contains("XmlSerializer fails", Assert.Single(Review(manifest).Notes), StringComparison.Ordinal);
    }

    private static AssemblyReview Review(PluginManifest? manifest = null) =>
        AssemblyReview.Of(typeof(Reviewed).Assembly.Location, manifest);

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
        public static string Read(RouteRequest request) => request.Text;

        [HttpGet]
        public static T Action<T>(RouteRequest request) => request.ReadJson<T>();
    }
}
