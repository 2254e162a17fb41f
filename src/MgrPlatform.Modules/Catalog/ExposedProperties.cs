using System.Reflection;
using System.Reflection.Metadata;

namespace MgrPlatform.Modules.Catalog;

/// <summary>Finds the properties without a public setter that a request sets unless <see cref="LevelRule.RequestBinding"/> holds.</summary>
internal static class ExposedProperties
{
    private const string Json = "System.Text.Json.Serialization.";

    /// <returns>Their names, and a description for each type of body that cannot be inspected.</returns>
    public static List<string> Find(ModuleMetadata metadata)
    {
        HashSet<EntityHandle> seen = [.. metadata.TypeArgumentsOf("ReadJson")];
        var waiting = new Queue<EntityHandle>(seen);
        List<string> found = [];
        while (waiting.TryDequeue(out var type))
        {
            if (type.Kind == HandleKind.TypeDefinition)
            {
                var properties = metadata.DefinitionOf(type).GetProperties().Select(metadata.Reader.GetPropertyDefinition)
                    .Where(property => IsInput(metadata, type, property))
                    .ToList();
                var exposed = properties.Where(one => !IsMeantAsInput(metadata, type, one));
                found.AddRange(exposed.Select(one => metadata.NameOf(type, one.Name)));
                EntityHandle[] parts = [.. properties.SelectMany(metadata.TypesOf), .. metadata.BaseOf(type), .. Subtypes(metadata, type)];
                parts.Where(part => !part.IsNil && seen.Add(part)).ToList().ForEach(waiting.Enqueue);
            }
            else if (metadata.IsForeign(type))
            {
                var name = type.IsNil ? "a type that a generic method reads" : AssemblyFacts.NameOf(metadata.Reader, type).TrimStart('.');
                found.Add($"any in {name}");
            }
        }

        return found;
    }

    private static IEnumerable<EntityHandle> Subtypes(ModuleMetadata metadata, EntityHandle type)
    {
        if (!metadata.NamesOf(metadata.DefinitionOf(type).GetCustomAttributes()).Contains(Json + "JsonDerivedTypeAttribute"))
        {
            return [];
        }

        var reader = metadata.Reader;
        bool Implements(EntityHandle other) => metadata.DefinitionOf(other).GetInterfaceImplementations()
            .Any(implemented => reader.GetInterfaceImplementation(implemented).Interface == type);
        return reader.TypeDefinitions.Select(static other => (EntityHandle)other)
            .Where(other => Implements(other) || metadata.WithBaseTypes(other).Contains(type));
    }

    private static bool IsInput(ModuleMetadata metadata, EntityHandle type, PropertyDefinition property)
    {
        var reader = metadata.Reader;
        var accessors = property.GetAccessors();
        var backingField = $"<{reader.GetString(property.Name)}>k__BackingField";
        var hasStorage = !accessors.Setter.IsNil || metadata.DefinitionOf(type).GetFields()
            .Any(field => reader.StringComparer.Equals(reader.GetFieldDefinition(field).Name, backingField));
        var isIgnored = metadata.NamesOf(property.GetCustomAttributes()).Contains(Json + "JsonIgnoreAttribute")
            && !property.GetCustomAttributes().Any(one => AssemblyFacts.IsConditionalIgnore(reader, reader.GetCustomAttribute(one)));
        return IsPublicInstance(reader, accessors.Getter) && hasStorage && !isIgnored;
    }

    private static bool IsMeantAsInput(ModuleMetadata metadata, EntityHandle type, PropertyDefinition property)
    {
        var reader = metadata.Reader;
        var name = reader.GetString(property.Name);
        var constructors = metadata.DefinitionOf(type).GetMethods()
            .Where(method => IsPublicInstance(reader, method))
            .Select(reader.GetMethodDefinition)
            .Where(method => reader.StringComparer.Equals(method.Name, ".ctor"))
            .ToList();
        bool TakesIt(MethodDefinition constructor) => constructor.GetParameters()
            .Any(parameter => reader.StringComparer.Equals(reader.GetParameter(parameter).Name, name, ignoreCase: true));
        return IsPublicInstance(reader, property.GetAccessors().Setter)
            || metadata.NamesOf(property.GetCustomAttributes()).Contains(Json + "JsonIncludeAttribute")
            || (constructors.Count > 0 && constructors.TrueForAll(TakesIt));
    }

    private static bool IsPublicInstance(MetadataReader reader, MethodDefinitionHandle method)
    {
        const MethodAttributes Mask = MethodAttributes.MemberAccessMask | MethodAttributes.Static;
        return !method.IsNil && (reader.GetMethodDefinition(method).Attributes & Mask) == MethodAttributes.Public;
    }
}
