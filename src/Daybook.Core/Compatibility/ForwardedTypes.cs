using System.Runtime.CompilerServices;
using Daybook.Files;

[assembly: TypeForwardedTo(typeof(IFile))]
[assembly: TypeForwardedTo(typeof(IFileSystem))]
[assembly: TypeForwardedTo(typeof(IFolderLock))]
