using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Runs.Packages;

/// <summary>The JSON of packages, of an index, and of what a cluster keeps about them. Each has a field <c>format</c>.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    AllowTrailingCommas = true,
    ReadCommentHandling = JsonCommentHandling.Skip)]
[JsonSerializable(typeof(PackageContents))]
[JsonSerializable(typeof(PackageIndex))]
[JsonSerializable(typeof(Installation))]
[JsonSerializable(typeof(RemovedPackage))]
[JsonSerializable(typeof(VersionReport))]
[JsonSerializable(typeof(Header), TypeInfoPropertyName = "FormatField")]
internal sealed partial class PackageJson : JsonSerializerContext
{
    /// <param name="what">Its name in a message.</param>
    /// <exception cref="CommandException">It cannot be read, or is of a later format.</exception>
    public static T Read<T>(ReadOnlySpan<byte> json, JsonTypeInfo<T> type, int expected, string what)
    {
        try
        {
            var format = (JsonSerializer.Deserialize(json, Default.FormatField) ?? throw new JsonException()).Format;
            return format == expected
                ? JsonSerializer.Deserialize(json, type)!
                : throw new CommandException(
                    Errno.NotSupported,
                    $"{what} has format {format}, but this mgrp reads format {expected}; upgrade mgrp");
        }
        catch (JsonException error)
        {
            var where = Packages.PackageContents.Quote(error.Path ?? "$");
            throw new CommandException(
                Errno.Invalid, $"{what} has invalid JSON or an invalid field in line {(error.LineNumber ?? 0) + 1}, at {where}");
        }
    }

    /// <summary>All that later formats are sure to have.</summary>
    internal sealed record Header(int Format);
}
