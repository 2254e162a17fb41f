using System.Collections.Immutable;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>
/// Looks up types and calls in a .NET module's assembly. Reflection in the runner would load every assembly that the module mentions,
/// which costs memory and start-up time.
/// </summary>
internal sealed class ModuleMetadata(MetadataReader reader)
{
    public const string SdkPrefix = "MgrPlatform.PluginSdk.";

    private const int MaxSignatureBytes = 512; // The decoder is recursive, and the file is not trusted.

    private readonly SignatureDecoder<EntityHandle[], object?> _decoder = new(new MentionedTypes(), reader, null);

    public MetadataReader Reader => reader;

    /// <summary>The full names of the types that it uses from other assemblies.</summary>
    public HashSet<string> References { get; } = [.. reader.TypeReferences.Select(type => NameOf(reader, type))];

    public TypeDefinition DefinitionOf(EntityHandle type) => reader.GetTypeDefinition((TypeDefinitionHandle)type);

    public string NameOf(EntityHandle type, StringHandle member) =>
        $"{reader.GetString(DefinitionOf(type).Name).Split('`')[0]}.{reader.GetString(member)}";

    /// <summary>Whether the type is neither in this assembly nor in the framework, so that nothing is known about its members.</summary>
    public bool IsForeign(EntityHandle type) =>
        type.Kind != HandleKind.TypeDefinition && NameOf(reader, type).Split('.')[0] is not ("System" or "Microsoft");

    /// <summary>The full names of those attributes that other assemblies define.</summary>
    public IEnumerable<string> NamesOf(CustomAttributeHandleCollection attributes) =>
        from attribute in attributes
        let constructor = reader.GetCustomAttribute(attribute).Constructor
        where constructor.Kind == HandleKind.MemberReference
        select NameOf(reader, reader.GetMemberReference((MemberReferenceHandle)constructor).Parent);

    /// <summary>The type and its base classes, up to the first one that is in another assembly.</summary>
    public List<EntityHandle> WithBaseTypes(EntityHandle type)
    {
        const int MaxDepth = 64;
        List<EntityHandle> chain = [type];
        while (chain.Count < MaxDepth && chain[^1].Kind == HandleKind.TypeDefinition && BaseOf(chain[^1]) is [var parent, ..])
        {
            chain.Add(parent);
        }

        return chain;
    }

    /// <summary>The types in the type arguments of all calls of an SDK method. A type parameter of the caller is a nil handle.</summary>
    public List<EntityHandle> TypeArgumentsOf(string method)
    {
        List<EntityHandle> types = [];
        for (var row = 1; row <= reader.GetTableRowCount(TableIndex.MethodSpec); row++)
        {
            var call = reader.GetMethodSpecification(MetadataTokens.MethodSpecificationHandle(row));
            if (call.Method.Kind == HandleKind.MemberReference && IsSdkMethod((MemberReferenceHandle)call.Method, method))
            {
                var signature = Open(call.Signature);
                types.AddRange(_decoder.DecodeMethodSpecificationSignature(ref signature).SelectMany(static argument => argument));
            }
        }

        return types;
    }

    /// <returns>An empty string for a type that is not in another assembly.</returns>
    private static string NameOf(MetadataReader reader, EntityHandle handle)
    {
        if (handle.Kind != HandleKind.TypeReference)
        {
            return "";
        }

        var type = reader.GetTypeReference((TypeReferenceHandle)handle);
        return $"{reader.GetString(type.Namespace)}.{reader.GetString(type.Name)}";
    }

    /// <summary>The base class, followed by its type arguments.</summary>
    private EntityHandle[] BaseOf(EntityHandle type)
    {
        var parent = DefinitionOf(type).BaseType;
        if (parent.Kind != HandleKind.TypeSpecification)
        {
            return parent.IsNil ? [] : [parent];
        }

        var signature = Open(reader.GetTypeSpecification((TypeSpecificationHandle)parent).Signature);
        return _decoder.DecodeType(ref signature);
    }

    private bool IsSdkMethod(MemberReferenceHandle handle, string name)
    {
        var method = reader.GetMemberReference(handle);
        return reader.StringComparer.Equals(method.Name, name)
            && NameOf(reader, method.Parent).StartsWith(SdkPrefix, StringComparison.Ordinal);
    }

    private BlobReader Open(BlobHandle signature) => reader.GetBlobReader(signature) is { Length: <= MaxSignatureBytes } blob
        ? blob
        : throw new BadImageFormatException("a signature is too long");

    /// <summary>Decodes a signature to the list of the types that occur in it.</summary>
    private sealed class MentionedTypes : ISignatureTypeProvider<EntityHandle[], object?>
    {
        public EntityHandle[] GetTypeFromDefinition(MetadataReader reader, TypeDefinitionHandle handle, byte rawTypeKind) => [handle];

        public EntityHandle[] GetTypeFromReference(MetadataReader reader, TypeReferenceHandle handle, byte rawTypeKind) => [handle];

        public EntityHandle[] GetTypeFromSpecification(
            MetadataReader reader, object? genericContext, TypeSpecificationHandle handle, byte rawTypeKind) => [];

        public EntityHandle[] GetGenericInstantiation(EntityHandle[] genericType, ImmutableArray<EntityHandle[]> typeArguments) =>
            [.. genericType, .. typeArguments.SelectMany(static argument => argument)];

        public EntityHandle[] GetGenericMethodParameter(object? genericContext, int index) => [default];

        public EntityHandle[] GetGenericTypeParameter(object? genericContext, int index) => [default];

        public EntityHandle[] GetPrimitiveType(PrimitiveTypeCode typeCode) => [];

        public EntityHandle[] GetFunctionPointerType(MethodSignature<EntityHandle[]> signature) => [];

        public EntityHandle[] GetArrayType(EntityHandle[] elementType, ArrayShape shape) => elementType;

        public EntityHandle[] GetSZArrayType(EntityHandle[] elementType) => elementType;

        public EntityHandle[] GetByReferenceType(EntityHandle[] elementType) => elementType;

        public EntityHandle[] GetPointerType(EntityHandle[] elementType) => elementType;

        public EntityHandle[] GetPinnedType(EntityHandle[] elementType) => elementType;

        public EntityHandle[] GetModifiedType(EntityHandle[] modifier, EntityHandle[] unmodifiedType, bool isRequired) => unmodifiedType;
    }
}
