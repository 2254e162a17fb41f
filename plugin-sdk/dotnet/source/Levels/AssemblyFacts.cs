using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Text.Json.Serialization;
using MgrPlatform.PluginSdk;

namespace MgrPlatform;

/// <summary>What the metadata of a module's assembly shows about its level. None of its code is loaded.</summary>
internal sealed class AssemblyFacts
{
    private const string Json = "System.Text.Json.Serialization.";
    private const string Validation = "System.ComponentModel.DataAnnotations.";

    private AssemblyFacts(MetadataReader reader)
    {
        HashSet<string> types = [.. reader.TypeReferences.Select(type => NameOf(reader, type))];
        SdkRelease = reader.AssemblyReferences.Select(reader.GetAssemblyReference)
            .Where(reference => reader.StringComparer.Equals(reference.Name, "MgrPlatform.PluginSdk"))
            .Select(static reference => new Version(reference.Version.Major, reference.Version.Minor, reference.Version.Build))
            .FirstOrDefault();
        UsesInjection = reader.TypeDefinitions.Select(reader.GetTypeDefinition).Any(type => IsInjectedModule(reader, type));

        var json = types.Where(IsJsonAttribute).Select(Shorten).Order(StringComparer.Ordinal).ToList();
        if (reader.CustomAttributes.Select(reader.GetCustomAttribute).Any(attribute => IsConditionalIgnore(reader, attribute)))
        {
            json.Add("[JsonIgnore] with a condition");
        }

        ValidationUses = [.. types.Where(IsValidation).Select(Shorten).Order(StringComparer.Ordinal)];
        var appliesItself = (json.Count > 0 && types.Any(IsSerializer)) || types.Contains(Validation + "Validator");
        LeavesAttributesToSdk = json.Count + ValidationUses.Count > 0 && !appliesItself;
        JsonUses = types.Contains("System.DateOnly") ? [.. json, "DateOnly"] : json;
    }

    /// <summary>The three numbers of the SDK that it was built with. .NET does not load it with an earlier SDK.</summary>
    public Version? SdkRelease { get; }

    /// <summary>The major and minor version of <see cref="SdkRelease"/>.</summary>
    public Version? Sdk => SdkRelease is { } release ? new Version(release.Major, release.Minor) : null;

    /// <summary>Its module has no parameterless constructor, which mgrp 0.6 required.</summary>
    public bool UsesInjection { get; }

    /// <summary>It has attributes that mgrp 0.6 ignored, and calls no serializer or validator that they could be meant for.</summary>
    public bool LeavesAttributesToSdk { get; }

    /// <summary>The attributes and types whose JSON depends on the level.</summary>
    public IReadOnlyList<string> JsonUses { get; }

    public IReadOnlyList<string> ValidationUses { get; }

    /// <returns>Null if the file is missing or is no assembly. Loading the module reports that.</returns>
    public static AssemblyFacts? Read(string path) => Read(path, static reader => new AssemblyFacts(reader));

    /// <inheritdoc cref="Read(string)"/>
    public static T? Read<T>(string path, Func<MetadataReader, T> inspect)
        where T : class
    {
        try
        {
            // A pipe has no length, and opening it would block.
            var file = new FileInfo(path);
            if ((file.ResolveLinkTarget(returnFinalTarget: true) ?? file) is not FileInfo { Length: > 0 })
            {
                return null;
            }

            // Read and not mapped, because a mapped file that a build truncates would crash the process.
            using var stream = file.OpenRead();
            var headers = new PEHeaders(stream);
            var metadata = new byte[headers.MetadataSize];
            stream.Position = headers.MetadataStartOffset;
            stream.ReadExactly(metadata);
            using var provider = MetadataReaderProvider.FromMetadataImage([.. metadata]);
            return inspect(provider.GetMetadataReader());
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or BadImageFormatException
            or ArgumentException or OverflowException or InvalidOperationException)
        {
            return null;
        }
    }

    private static bool IsJsonAttribute(string type) => type.StartsWith(Json, StringComparison.Ordinal)
        && Shorten(type) is ['[', ..]
            and not ("[JsonPropertyName]" or "[JsonIgnore]" or "[JsonSerializable]" or "[JsonSourceGenerationOptions]");

    private static bool IsValidation(string type) =>
        type.StartsWith(Validation, StringComparison.Ordinal) && Shorten(type) is ['[', ..] or "IValidatableObject";

    /// <summary>The name as it appears in source code, such as <c>[Range]</c>.</summary>
    private static string Shorten(string type)
    {
        var name = type[(type.LastIndexOf('.') + 1)..].Split('`')[0];
        return name.EndsWith(nameof(Attribute), StringComparison.Ordinal) ? $"[{name[..^nameof(Attribute).Length]}]" : name;
    }

    /// <returns>An empty string for a type that is not in another assembly.</returns>
    public static string NameOf(MetadataReader reader, EntityHandle handle)
    {
        if (handle.Kind != HandleKind.TypeReference)
        {
            return "";
        }

        var type = reader.GetTypeReference((TypeReferenceHandle)handle);
        return $"{reader.GetString(type.Namespace)}.{reader.GetString(type.Name)}";
    }

    private static bool IsInjectedModule(MetadataReader reader, TypeDefinition type) =>
        NameOf(reader, type.BaseType) == typeof(MgrModule).FullName
        && !type.Attributes.HasFlag(System.Reflection.TypeAttributes.Abstract)
        && !type.GetMethods().Select(reader.GetMethodDefinition)
            .Any(method => reader.StringComparer.Equals(method.Name, ".ctor") && method.GetParameters().Count == 0);

    // The attribute's value ends with its only named argument, as four bytes. Without an argument it has four bytes in all.
    public static bool IsConditionalIgnore(MetadataReader reader, CustomAttribute attribute) =>
        attribute.Constructor.Kind == HandleKind.MemberReference
        && NameOf(reader, reader.GetMemberReference((MemberReferenceHandle)attribute.Constructor).Parent) == Json + "JsonIgnoreAttribute"
        && reader.GetBlobBytes(attribute.Value) is [_, .., not (byte)JsonIgnoreCondition.Always, 0, 0, 0];

    private static bool IsSerializer(string type) =>
        type == "System.Text.Json.JsonSerializer" || type.StartsWith("System.Net.Http.Json.", StringComparison.Ordinal);
}
