using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.ApiExplorer;
using Microsoft.AspNetCore.Mvc.Formatters;

namespace MgrPlatform.PluginSdk.Hosting.Descriptions;

/// <summary>Asks ASP.NET Core which responses a typed result or an attribute stands for. Only a module that has one loads it.</summary>
internal static class AspNetResponses
{
    public static Type ProblemType => typeof(ProblemDetails);

    public static bool IsUnion(Type result) => result.IsAssignableTo(typeof(INestedHttpResult))
        && result.Assembly == typeof(Results).Assembly;

    public static bool IsProblem(Type result) => result == typeof(ProblemHttpResult);

    /// <returns>Nothing for a result whose status is chosen at run time.</returns>
    public static List<Response> OfResult(Type result)
    {
        var builder = new MetadataBuilder();
        if (result.IsAssignableTo(typeof(IEndpointMetadataProvider)) && !result.IsInterface)
        {
            typeof(AspNetResponses).GetMethod(nameof(Populate), BindingFlags.NonPublic | BindingFlags.Static)!
                .MakeGenericMethod(result).Invoke(null, [builder]);
        }

        return
        [
            .. builder.Metadata.OfType<IProducesResponseTypeMetadata>()
                .Select(static one => new Response(one.StatusCode, UnlessVoid(one.Type), one.ContentTypes.FirstOrDefault())),
        ];
    }

    public static Response OfAttribute(Attribute attribute)
    {
        var declared = (IApiResponseMetadataProvider)attribute;
        MediaTypeCollection media = [];
        declared.SetContentTypes(media);
        var type = UnlessVoid(declared.Type);
        var usual = type?.IsAssignableTo(ProblemType) == true ? "application/problem+json" : null;
        return new Response(declared.StatusCode, type, media.FirstOrDefault() ?? usual);
    }

    private static Type? UnlessVoid(Type? type) => type == typeof(void) ? null : type;

    private static void Populate<T>(EndpointBuilder builder)
        where T : IEndpointMetadataProvider => T.PopulateMetadata(typeof(object).GetMethod(nameof(ToString))!, builder);

    /// <param name="Status">The HTTP status.</param>
    /// <param name="Type">The type of the body, if there is one.</param>
    /// <param name="Media">Its media type, if that is known.</param>
    public sealed record Response(int Status, Type? Type, string? Media);

    private sealed class MetadataBuilder : EndpointBuilder
    {
        public override Endpoint Build() => new(null, new EndpointMetadataCollection(Metadata), null);
    }
}
