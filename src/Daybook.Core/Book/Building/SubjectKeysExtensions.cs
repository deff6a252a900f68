using System.Runtime.CompilerServices;
using Daybook.Core.Features;
using Daybook.Subjects;

namespace Daybook;

/// <summary>Extension methods that configure where the encryption keys for personal data are stored.</summary>
public static class SubjectKeysExtensions
{
    /// <summary>
    /// Sets where the encryption keys for <see cref="PersonalDataAttribute">personal data</see> are stored. By default, they are in the
    /// book's own folder or PostgreSQL database, if it uses one.
    /// </summary>
    /// <param name="builder">The book.</param>
    /// <param name="store">Where the keys are stored.</param>
    /// <param name="wrappedBy">Encrypts the keys before they are stored, so that a copy of the store alone decrypts nothing. Null to
    /// store them unencrypted. It cannot be added to a store that already has keys.</param>
    public static DaybookBuilder UseSubjectKeys(this DaybookBuilder builder, ISubjectKeyStore store, IKeyProvider? wrappedBy = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(store);
        return Use(builder, new SubjectKeyRing(Joined(builder, store, wrappedBy)));
    }

    /// <summary>Sets where the encryption keys for personal data are stored, with a factory that can use dependency injection.</summary>
    /// <param name="builder">The book.</param>
    /// <param name="store">Returns the store. It is called once, before the book opens.</param>
    /// <param name="wrappedBy">Returns the provider that encrypts the keys before they are stored; null to store them unencrypted.</param>
    [OverloadResolutionPriority(-1)] // a null literal means the store
    public static DaybookBuilder UseSubjectKeys(
        this DaybookBuilder builder, Func<IServiceProvider, ISubjectKeyStore> store, Func<IServiceProvider, IKeyProvider>? wrappedBy = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(store);
        var (found, provider) = (builder.Setup.Deferred.Add(store), wrappedBy is null ? null : builder.Setup.Deferred.Add(wrappedBy));
        return Use(builder, new SubjectKeyRing(() => Joined(builder, found(), provider?.Invoke())));
    }

    /// <summary>Lets a book open even if its key store has none of the keys that encrypt its personal data.</summary>
    /// <remarks>
    /// Use it after the keys were permanently lost, or for a copy that must not have them. Reading or writing the personal data of these
    /// subjects fails as <see cref="ErrorCode.Corrupted"/> until they are forgotten.
    /// </remarks>
    public static DaybookBuilder AllowMissingSubjectKeys(this DaybookBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.AllowsMissingKeys = true;
        return builder;
    }

    /// <summary>
    /// Sets where the encryption keys for personal data are stored if the application does not call <c>UseSubjectKeys</c>. For authors of
    /// storage providers.
    /// </summary>
    public static DaybookBuilder UseSubjectKeysByDefault(this DaybookBuilder builder, ISubjectKeyStore store)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(store);
        var keys = new SubjectKeyRing(store) { IsDefault = true };
        builder.Setup.SubjectKeys ??= keys;
        return builder.Register(model => model.Feature<PersonalDataFeature>().Keys ??= keys);
    }

    private static ISubjectKeyStore Joined(DaybookBuilder builder, ISubjectKeyStore store, IKeyProvider? wrappedBy)
    {
        (store as IBookPart)?.Join(builder);
        return wrappedBy is null ? store : new WrappedSubjectKeys(store, wrappedBy);
    }

    private static DaybookBuilder Use(DaybookBuilder builder, SubjectKeyRing keys)
    {
        builder.Setup.SubjectKeys = keys;
        return builder.Register(model => model.Feature<PersonalDataFeature>().Keys = keys);
    }
}
